// The diagram's numbers and sentences.
import {groupBy} from '../lists.mjs';
import {resourceName} from '../resources.mjs';
import {roughAvailability, roughPercent} from '../words.mjs';
import {shortened} from './markup.mjs';

/**
 * @typedef {import('./faults.mjs').Fault} Fault
 * @typedef {import('./graph.mjs').Graph} Graph
 * @typedef {import('../resources.mjs').Limit} Limit
 * @typedef {import('./views.mjs').View} View
 */

/** @param {number} number */
export function compact(number) {
  const rounded = Number(number.toPrecision(number >= 100 && number < 1000 ? 3 : 2));
  if (rounded >= 1e6) return `${rounded / 1e6}M`;
  if (rounded >= 1e3) return `${rounded / 1e3}k`;
  return number > 0 && number < 0.1 ? '<0.1' : String(rounded);
}

/** @param {number | null} rate */
export const rateText = (rate) => (rate === null ? '' : `${compact(rate)}/s`);

/** @type {(text: string) => string} SVG text does not wrap, and a plain space is smaller. */
const plain = (text) => text.replace('\u00a0', ' ');

/** @param {number} share */
export const utilisationText = (share) => plain(roughPercent(share));

/**
 * "CPU 40 %". A limit without a capacity, such as a lock, has no utilisation.
 * @param {import('./views.mjs').Load} load
 */
export const useText = ({resource, utilisation, tag}) =>
  utilisation === 0 && tag !== '' ? resource : `${resource} ${utilisationText(utilisation)}`;

/** @param {number | null} share */
export const availabilityText = (share) => plain(roughAvailability(share));

/**
 * The lowest availability of a row's workloads.
 * @type {(view: View, row: import('./graph.mjs').ClientRow) => number | null}
 */
export function availabilityOf(view, {workloads, region}) {
  const known = workloads.flatMap((name) => view.availability(name, region) ?? []);
  return known.length > 0 ? Math.min(...known) : null;
}

/** @type {(items: string[], most: number, separator?: string) => string} */
const some = (items, most, separator = ', ') =>
  items.slice(0, most).join(separator) +
  (items.length > most ? `${separator}and ${items.length - most} more` : '');

/** @param {number} time */
const seconds = (time) => Number(time.toFixed(time < 1 ? 3 : 1));

/** @param {Fault} fault */
export function faultText({kind, what, struck, oneWay}) {
  const name = new Map([
    ['partition', `${oneWay ? 'one-way ' : ''}network partition`],
    ['region_outage', 'outage of'],
    ['slow', 'slow CPU on'],
    ['link', 'degraded link between'],
    ['link_outage', 'outage of link'],
    ['link_bandwidth', 'changed bandwidth of link'],
    ['link_latency', 'changed latency of link'],
    ['clock', 'clock fault on'],
    ['disk', 'disk fault on'],
    ['delay', 'injected delay at'],
    ['abort', 'injected errors at'],
    ['random_crashes', 'random crash in'],
  ]).get(kind);
  const victims = struck.length > 0 && kind !== 'partition' ? ` (${some(struck, 3)})` : '';
  const target = kind === 'partition' ? `(${shortened(what, 80)})` : shortened(what, 80);
  const place = kind === 'link' ? target.replace(', ', ' and ') : target;
  return `${name ?? `${kind} of`} ${place}${victims}`;
}

/** @param {{from: number, to: number}} stretch */
export function spanText({from, to}) {
  if (to === Infinity) return `from ${seconds(from)} s`;
  return to - from < 1e-6 ? `at ${seconds(from)} s` : `${seconds(from)} to ${seconds(to)} s`;
}

export const isPlanned = (/** @type {Fault} */ {kind}) => ['change', 'deploy', 'rollback'].includes(kind);

/** @type {(heading: string, all: {text: string, planned: boolean}[], max: number) => string} */
function faultsAndChanges(heading, all, max) {
  const faults = some(all.flatMap(({text, planned}) => (planned ? [] : text)), max, '; ');
  const changes = some(all.flatMap(({text, planned}) => (planned ? text : [])), max, '; ');
  return [faults && `${heading}: ${faults}`, changes && `Planned: ${changes}`].filter(Boolean).join('. ');
}

/** @type {(faults: Fault[], marked: Fault[]) => string} */
export function faultsText(faults, marked) {
  const texts = [...groupBy(faults, ({label}) => label).values()].map(([first, ...again]) => ({
    planned: isPlanned(first),
    text: again.length === 0
      ? `${faultText(first)}, ${spanText(first)}`
      : `${faultText({...first, struck: []})}, ${again.length + 1} times ` +
        `from ${seconds(first.from)} s`,
  }));
  if (faults.length === 0) return '';
  const isSkipped = (/** @type {Fault} */ fault) =>
    !marked.includes(fault) &&
    marked.some(({kind, from}) => kind === fault.kind && from > fault.from);
  const which = faults.some(isSkipped) ? 'worst' : 'first';
  const note = marked.length < faults.length ? ` The ${which} of a kind is marked.` : '';
  const isPlural = faults.filter((fault) => !isPlanned(fault)).length > 1;
  return `${faultsAndChanges(isPlural ? 'Faults' : 'Fault', texts, 3)}.${note}`;
}

/**
 * Which time the overview's numbers are of, and a limit that has no box to mark.
 * @param {string} phase
 * @param {{faults: unknown[], services: object}} result
 * @param {Limit[]} limits
 */
export function phaseText(phase, {faults, services}, [first]) {
  const time =
    phase === 'all' ? 'over the whole run' : phase === 'before' ? 'before any fault' : phase;
  const {from, until: to = Infinity} = first ?? {};
  const inEpisode = from !== undefined;
  const when = inEpisode ? ` from ${spanText({from, to})}` : '';
  const named = first && (inEpisode || !Object.hasOwn(services, first.of));
  const load = `${inEpisode ? 'Other load' : 'Load'} ${time}`;
  return [
    named ? `The bottleneck${when} is ${resourceName(first)}.` : '',
    faults.length > 0 ? `${load}; availability in its worst phase.` : inEpisode ? `${load}.` : '',
  ]
    .filter(Boolean)
    .join(' ');
}

/**
 * What is happening at a moment of the replay.
 * @param {View} view
 * @param {Graph} graph
 * @param {{text: string, planned: boolean}[]} faults  Those that are active.
 * @param {import('./views.mjs').Event[]} elections  The recent changes of leader.
 * @param {boolean} leadersLost  The list of events has ended.
 */
export function momentText(view, {boxes}, faults, elections, leadersLost) {
  const isDrawn = (/** @type {string} */ name) => boxes.some((box) => box.kind === 'service' && box.name === name);
  const latest = [...new Map(elections.map(({node, event}) => [node, event]))].reverse();
  const changes = latest.map(([node, event]) =>
    event === 'leader stepped down' ? `${node} no longer leads` : `${node} became leader`,
  );
  const vacant = [...(view.elections?.news ?? [])].flatMap(([name, news]) =>
    news === 'no leader' && isDrawn(name) ? name : [],
  );
  const joining = boxes.flatMap((box) => (box.kind === 'service' ? box.nodes : []))
    .flatMap(({name}) => (view.conditions.get(name) === 'joining' ? name : []));
  const saturated = [...view.loads]
    .filter(([name, {tag}]) => tag !== '' && isDrawn(name))
    .map(([name, {resource}]) => `${name} (${resource})`);
  const severalWorkloads =
    boxes.flatMap((box) => (box.kind === 'clients' ? box.workloads : [])).length > 1;
  const failing = boxes.flatMap((box) =>
    (box.kind === 'clients' ? box.rows : []).flatMap((row) => {
      const share = availabilityOf(view, row);
      if (share === null || share >= 0.99) return [];
      const place = box.rows.length > 1 && row.region ? ` in ${row.region}` : '';
      const name = box.kind === 'clients' && box.workloads.length > 1 ? row.label : box.name;
      return `${availabilityText(share)}${severalWorkloads ? ` for ${name}` : ''}${place}`;
    }),
  );
  return [
    faults.length > 0 ? faultsAndChanges('Fault', faults, 2) : 'No fault',
    some(changes, 2),
    joining.length > 0 ? `Copying data to ${some(joining, 2)}` : '',
    vacant.length > 0 ? `No leader in ${some(vacant, 2)}` : '',
    leadersLost ? 'Leaders are unknown: the list of events has ended' : '',
    saturated.length > 0 ? `Saturated: ${some(saturated, 2)}` : '',
    failing.length > 0 ? `Availability ${some(failing, 2)}` : '',
  ]
    .filter(Boolean)
    .map((sentence) => `${sentence}.`)
    .join(' ');
}

/**
 * The picture in words, for screen readers.
 * @type {(graph: Graph, view: View) => string}
 */
export function description({boxes, calls}, view) {
  const callsOf = groupBy(calls, ({from}) => from);
  const sentences = boxes.map((box) => {
    const callees = (callsOf.get(box) ?? []).map((call) =>
      [call.to.name, rateText(view.rate(call))].filter(Boolean).join(' at '),
    );
    if (box.kind === 'clients') return `Clients (${some(box.workloads, 3)}) call ${callees[0]}.`;
    const load = view.loads.get(box.name);
    const facts = [box.subtitle, box.size];
    if (load) facts.push(useText(load));
    if (load?.tag) facts.push(load.tag);
    const verb = callsOf.get(box)?.some(({consumed}) => consumed) ? 'delivers to' : 'calls';
    const calling = callees.length > 0 ? ` ${verb} ${callees.join(', ')}` : '';
    return `${box.name} (${facts.join(', ')})${calling}.`;
  });
  return [some(sentences, 16, ' '), view.text.replaceAll('\n', ' ')].filter(Boolean).join(' ');
}
