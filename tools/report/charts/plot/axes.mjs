// The axes of a plot's panels, and the marks along the axis of time.
import {wrapped} from '../../theme.mjs';
import {eventLayers, faultLayers, marksOf} from '../common.mjs';
import {ticksOf} from '../intervals.mjs';
import {distinct, valueText} from './words.mjs';

/** @typedef {import('./chart.mjs').Panel} Panel */

/**
 * @param {string} field @param {string} title none if empty @param {any} scale
 * @param {number} length of the axis in pixels
 * @returns {any}
 */
export function titledAxis(field, title, scale, length) {
  const isLog = scale.type === 'log';
  const lines = wrapped(title + (isLog ? ', log\u00a0scale' : ''), Math.max(12, length / 6.5));
  const ticks = isLog ? {...ticksOf(scale), format: ',~r'} : {tickCount: Math.min(6, Math.ceil(length / 45))};
  return {field, type: 'quantitative', title: title ? lines : null, scale: {...scale, clamp: true}, axis: {...ticks, labelOverlap: true, labelSeparation: 2}};
}

/** @param {Panel} panel */
export const endOf = ({all}) => Math.max(...all.map(({duration}) => duration));

/** @param {Panel} panel @param {string} field */
export const timeAxis = (panel, field) => ({
  field,
  type: 'quantitative',
  title: panel.bottom ? 'time (s)' : null,
  scale: {domain: [0, endOf(panel)], nice: false},
  axis: {tickCount: Math.ceil(panel.width / 70), labels: panel.bottom},
});

/** Faults and elections. Only the first of the panels that show them has their names. @param {Panel} panel */
export function timeMarks(panel, withElections = true) {
  const all = panel.parts.flatMap((part) => part.faults ?? []);
  // The lines share one band where their faults differ only in whom they hit.
  const keyOf = (/** @type {any} */ {kind, from, to}) => `${kind} ${from} ${to}`;
  const faults = distinct(all.map(keyOf)).map((key) => {
    const [first, ...alike] = all.filter((each) => keyOf(each) === key);
    return alike.every(({label}) => label === first.label) ? first : {...first, label: valueText(first.kind)};
  });
  const runs = [...new Map(panel.parts.map((part) => [part.scenario + part.series, part])).values()];
  const elections = runs.flatMap((part) => marksOf(part).map((mark) => (runs.length > 1 ? {...mark, label: 'election'} : mark)));
  const layers = [...faultLayers(faults, endOf(panel)), ...eventLayers(withElections ? elections : [], endOf(panel))];
  return layers.filter(({mark}) => panel.top || mark.type !== 'text');
}
