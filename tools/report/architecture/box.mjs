// Draws one box, with its top left corner at the origin.
import {counted, span} from '../words.mjs';
import {between, isBridged, isCutOff} from './faults.mjs';
import {shortened, textWidth, when} from './markup.mjs';
import {heatClass, iconOf, marks} from './style.mjs';
import {availabilityOf, availabilityText, compact, useText, utilisationText} from './text.mjs';

/**
 * @typedef {import('./graph.mjs').Box} Box
 * @typedef {import('./graph.mjs').ServiceBox} ServiceBox
 * @typedef {import('./graph.mjs').Cell} Cell
 * @typedef {import('./markup.mjs').Markup} Markup
 * @typedef {import('./markup.mjs').Value} Value
 * @typedef {import('./views.mjs').View} View
 * @typedef {import('./views.mjs').Load} Load
 * @typedef {{share: number, heat: number, text: string}} Reading
 * @typedef {import('./layout.mjs').Size & {svg: string}} Drawn
 * @typedef {{width: number, height: number, hosts?: string[],
 *   draw: (y: number, width: number) => string}} Line  A box is a stack of these.
 */

const padding = 7;
const lineGap = 4;
const maxLetters = 24;
const queueSlots = 10;

/** @param {Markup} markup */
const isMeasured = ({isScene, views}) => isScene || views[0].loads.size > 0;

/** @param {ServiceBox} box */
const hasCrowns = ({dense, replicated}) => replicated && !dense;

/** @type {(markup: Markup, box: Box) => Line} */
function heading(markup, box) {
  const name = shortened(box.name, maxLetters);
  const showsSize = box.kind === 'service' && (box.dense || !box.size.includes('node'));
  const headsColumn = box.kind === 'clients' && box.rows[0].label && isMeasured(markup);
  const column = headsColumn ? 'available' : '';
  const subtitle = box.subtitle === box.name ? '' : shortened(box.subtitle, maxLetters);
  const details = [subtitle, showsSize ? box.size : ''].filter(Boolean);
  const icon = iconOf(box.kind === 'service' ? box.model : 'clients');
  return {
    width: Math.max(
      19 + textWidth(name, 13, true),
      ...details.map((each) => textWidth(column ? `${each}  ${column}` : each, 11)),
    ),
    height: 15 + 13 * Math.max(details.length, column ? 1 : 0),
    draw: (y, width) =>
      markup.element('text', {class: 'dim end', x: padding + width - 4, y: y + 26, text: column}) +
      markup.element('path', {class: 'icon', d: `M${padding} ${y}${icon}`}) +
      markup.element('text', {class: 'name', x: padding + 19, y: y + 12, text: name}) +
      details
        .map((text, i) =>
          markup.element('text', {class: 'dim', x: padding, y: y + 26 + 13 * i, text}),
        )
        .join(''),
  };
}

/**
 * A node or a run of nodes, with its marks.
 * @type {(markup: Markup, box: ServiceBox, cell: Cell, x: number, y: number, size: number) =>
 *   string}
 */
function square(markup, box, cell, x, y, size) {
  /** A square of several nodes is gone only when all of them are. @param {View} view */
  const conditionIn = ({conditions}) => {
    const all = conditions.size === 0 ? [] : cell.map(({name}) => conditions.get(name));
    const present = all.filter((each) => each !== 'absent' && each !== 'removed');
    return (present.length > 0 ? present : all).find(Boolean);
  };
  /** @param {View} view */
  const roleIn = (view) => {
    if (/down|joining|removed/.test(`${conditionIn(view)}`)) return ` ${conditionIn(view)}`;
    if (hasCrowns(box) && view.leaders.has(cell[0].name)) return ' leader';
    return view.elections?.leaderless.has(cell[0].name) ? ' leaderless' : '';
  };
  /** @param {View} view */
  const classIn = (view) => {
    if (/joining|removed/.test(roleIn(view))) return `node${roleIn(view)}`;
    const load = view.loads.get(box.name);
    const heat =
      load && markup.showsLoad
        ? cell.reduce((most, {host}) => Math.max(most, load.on(host)), 0)
        : 0.1;
    const cut =
      view.splits.length > 0 && cell.some(({host}) => isCutOff(view.splits, host, box.rows));
    if (box.dense) return cut ? `${heatClass(heat)} thin cut` : heatClass(heat);
    return `node ${heatClass(heat)}${cut ? ' cut' : ''}${markup.isScene ? roleIn(view) : ''}`;
  };
  const [first] = cell;
  const names = cell.length > 1 ? `${first.name} to ${cell[cell.length - 1].name}` : first.name;
  const tooltip = cell.length > 1 ? names : `${names} on ${first.host}`;
  const title = markup.isScene ? markup.element('title', {text: tooltip}) : '';
  const centre = `M${x + size / 2} ${y + size / 2}`;
  const shape = {class: classIn, x, y, width: size, height: size, rx: box.dense ? '' : 4};
  const mark = markup.element('path', {
    class: (view) => (conditionIn(view) && /u[34]|joining/.test(classIn(view)) ? 'mark on' : 'mark'),
    d: (view) => {
      const condition = conditionIn(view);
      if (!condition || condition === 'absent' || condition === 'removed') return '';
      if (box.dense && condition === 'joining') return '';
      return centre + (box.dense && condition === 'down' ? 'm-2-2 4 4m0-4-4 4' : marks[condition]);
    },
  });
  const crown = markup.element('path', {
    class: 'crown',
    d: (view) => (roleIn(view) === ' leader' ? centre + marks.leader : ''),
  });
  const shard = first.name.slice(box.name.length).match(/^\.(\d+)\//)?.[1];
  const index = markup.isScene && !box.dense ? (shard ?? first.name.match(/\/(\d+)$/)?.[1] ?? String(box.nodes.indexOf(first))) : '';
  const number = markup.element('text', {
    class: 'index mid',
    x: x + size / 2,
    y: y + size / 2 + 3.5,
    text: index && ((view) => (conditionIn(view) ? '' : index)),
  });
  // Tab stops once in each row of a heat strip.
  const focusable = !box.dense || box.rows.some(({clusters}) => clusters[0][0] === cell);
  const drawn = markup.clickable(
    {kind: 'node', name: first.name, service: box.name},
    focusable ? (view) => `node ${first.name}${roleIn(view).replace(' ', ', ')}` : '',
    markup.element('rect', shape, title) + number + mark + crown,
  );
  if (!markup.isLive && !cell.every(({spare}) => spare)) return drawn;
  return markup.element('g', {display: when((view) => conditionIn(view) !== 'absent')}, drawn);
}

/** @type {(markup: Markup, box: ServiceBox) => Line[]} */
function nodeRows(markup, box) {
  const leads = (/** @type {Cell} */ [{name}]) =>
    markup.views.some(({leaders}) => leaders.has(name));
  const crowned = hasCrowns(box) && box.rows.some(({clusters}) => clusters.flat().some(leads));
  const [size, gap] = box.dense ? [8, 1] : [16, 3];
  const headroom = crowned && !markup.isScene ? 6 : 0;
  const lineStep = size + gap + (markup.isScene && hasCrowns(box) ? 5 : headroom);
  const room = box.dense
    ? 20 * 9
    : box.rows.some(({hosts}) => hosts.length > 12)
      ? 9 * 19 + 16
      : 6 * 19 + 8;
  const labels = box.rows.map(({label, place}) =>
    shortened(label || (markup.isScene ? place : ''), maxLetters),
  );
  const indent = Math.max(...labels.map((label) => (label ? textWidth(label, 11) + 10 : 3)));
  return box.rows.map(({hosts, place, clusters}, r) => {
    /** @type {{cell: Cell, x: number, y: number}[]} */
    const placed = [];
    let [x, y] = [0, 3 + headroom];
    for (const cluster of clusters) {
      cluster.forEach((cell, i) => {
        const needed = (i === 0 ? cluster.length : 1) * (size + gap);
        if (x > 0 && x + needed > room) [x, y] = [0, y + lineStep];
        placed.push({cell, x, y});
        x += size + gap;
      });
      x += 8;
    }
    const height = Math.max(y + size + 3, 18);
    const least = indent + Math.max(...placed.map((each) => each.x)) + size + 3;
    /** @type {Line['draw']} */
    const draw = (top, width) => {
      const left = padding + indent + (markup.isScene ? width - least : 0);
      const baseline = top + Math.round(height / 2) + 4;
      const band = markup.clickable(
        {kind: 'zone', name: place, service: box.name},
        `zone ${place} of ${box.name}`,
        markup.element('rect', {class: 'band', x: padding, y: top, width, height, rx: 4}) +
          markup.element('text', {x: padding + 4, y: baseline, text: labels[r]}),
      );
      const nodes = placed.map((at) => square(markup, box, at.cell, left + at.x, top + at.y, size));
      return band + nodes.join('');
    };
    return {hosts, width: least, height, draw};
  });
}

/**
 * Where squares stand for several nodes: for how many, and how many nodes are down.
 * @type {(markup: Markup, box: ServiceBox) => Line[]}
 */
function counts(markup, box) {
  const cells = box.rows.flatMap(({clusters}) => clusters.flat());
  const sizes = cells.map((cell) => cell.length);
  const most = Math.max(...sizes);
  if (most === 1) return [];
  const areHosts = cells.every((cell) => cell.every(({host}) => host === cell[0].host));
  const unit = areHosts ? `${most} replicas a host` : `${counted(most, 'node')} a square`;
  const text = `${Math.min(...sizes) < most ? 'up to ' : ''}${unit}`;
  const names = new Set(cells.flat().map(({name}) => name));
  /** @param {View} view */
  const downIn = ({conditions}) => {
    const down = [...conditions].filter(([name, state]) => state === 'down' && names.has(name));
    return down.length > 0 ? `${down.length} down` : '';
  };
  /** @type {Line['draw']} */
  const draw = (y, width) =>
    markup.element('text', {class: 'dim', x: padding, y: y + 9, text}) +
    markup.element('text', {class: 'bad end', x: padding + width, y: y + 9, text: downIn});
  return [{width: textWidth(`${text}  ${names.size} down`, 11) + 8, height: 11, draw}];
}

/** @type {(markup: Markup, box: import('./graph.mjs').ClientBox) => Line[]} */
function clientRows(markup, box) {
  const measured = isMeasured(markup);
  return box.rows.flatMap((row) => {
    const label = shortened(row.label, maxLetters);
    if (!label && !measured) return [];
    const text = label || 'available';
    // In the overview, requests that waited through an outage were answered in the end.
    const isLate = (/** @type {View} */ view) =>
      markup.isScene && !label && worstOf(box, view.outage) !== null && !isLow(view);
    const isLow = (/** @type {View} */ view) => (availabilityOf(view, row) ?? 1) < 0.99;
    const target = row.region
      ? {kind: 'zone', name: label && row.region}
      : {kind: 'workload', name: box.workloads.length > 1 ? row.workloads[0] : ''};
    return {
      hosts: row.hosts,
      width: textWidth(text, 11) + (measured ? 56 : 8),
      height: 18,
      draw: (y, width) =>
        markup.clickable(
          target,
          `${target.kind} ${target.name} of ${box.name}`,
          markup.element('rect', {class: 'band', x: padding, y, width, height: 18, rx: 4}),
        ) +
        markup.element('text', {
          x: padding + 4,
          y: y + 13,
          text: (view) => (isLate(view) ? 'answered' : text),
        }) +
        markup.element('text', {
          class: (view) => (isLow(view) ? 'end bad' : 'end'),
          x: padding + width - 4,
          y: y + 13,
          text: (view) => (measured ? availabilityText(availabilityOf(view, row)) : ''),
        }),
    };
  });
}

/**
 * A bar with its text on it.
 * @param {Markup} markup
 * @param {(view: View) => Reading} read
 * @returns {Line}
 */
function gauge(markup, read) {
  const readings = new Map(markup.views.map((view) => [view, read(view)]));
  const reading = (/** @type {View} */ view) => /** @type {Reading} */ (readings.get(view));
  const texts = new Set([...readings.values()].map(({text}) => text));
  const bar = {x: padding, height: 16, rx: 3};
  return {
    width: 8 + Math.max(...[...texts].map((text) => textWidth(text, 11))),
    height: 16,
    draw: (y, width) =>
      markup.element('rect', {class: 'band', y, width, ...bar}) +
      markup.element('rect', {
        display: when((view) => reading(view).share >= 0.01),
        class: (view) => heatClass(reading(view).heat),
        y,
        width: (view) => Math.round(Math.min(1, reading(view).share) * width),
        ...bar,
      }) +
      markup.element('text', {x: padding + 4, y: y + 12, text: (view) => reading(view).text}),
  };
}

/** @type {(markup: Markup, box: ServiceBox) => Line[]} */
function gauges(markup, {name}) {
  if (!markup.showsLoad || !markup.views[0].loads.has(name)) return [];
  const loadIn = (/** @type {View} */ view) => /** @type {Load} */ (view.loads.get(name));
  const utilisation = gauge(markup, (view) => {
    const load = loadIn(view);
    return {share: load.utilisation, heat: load.utilisation, text: useText(load)};
  });
  if (markup.views.every((view) => loadIn(view).queue < 2)) return [utilisation];
  const longest = markup.views.reduce(
    (most, {loads}) => Math.max(most, ...[...loads.values()].map(({queue}) => queue)),
    0,
  );
  const queue = gauge(markup, (view) => {
    const waiting = Math.round(loadIn(view).queue);
    return {
      share: waiting / longest,
      heat: loadIn(view).utilisation,
      text: `${loadIn(view).lags ? 'lag' : 'queue'} ${compact(waiting)}`,
    };
  });
  return [utilisation, queue];
}

/**
 * A line of a scene, whose width does not depend on what it says.
 * @type {(markup: Markup, name: Value, value: Value, behind?: Line['draw']) => Line}
 */
const readout = (markup, name, value, behind = () => '') => ({
  width: 112,
  height: 15,
  draw: (y, width) =>
    behind(y, width) +
    markup.element('text', {class: 'dim', x: padding + 1, y: y + 9, text: name}) +
    markup.element('text', {class: 'end', x: padding + width - 1, y: y + 9, text: value}),
});

/** @type {(name: string, letters: number) => string} A long name keeps its last noun. */
const brief = (name, letters) =>
  shortened(name.length > letters ? name.replace(/ mean$/, '').replace(/.* /, '') : name, letters);

/** @type {(markup: Markup, box: ServiceBox) => Line[]} */
function sceneGauges(markup, {name}) {
  /** @type {(read: (load: Load) => string | number, otherwise: string | number) => Value} */
  const ofLoad = (read, otherwise) => (view) => {
    const load = view.loads.get(name);
    return load ? read(load) : otherwise;
  };
  /** @type {(share: (load: Load) => number, heat: typeof share, slots?: number) => Line['draw']} */
  const bar = (share, heat, slots) => (y, width) => {
    const dashes = slots ? `${((width + 2) / slots - 2).toFixed(1)} 2` : '';
    const line = (/** @type {number} */ part) =>
      `M${padding} ${y + 14}h${Math.round(Math.min(1, part) * width)}`;
    return (
      markup.element('path', {class: 'level', 'stroke-dasharray': dashes, d: line(1)}) +
      markup.element('path', {
        class: ofLoad((load) => `level ${heatClass(heat(load))}`, 'level'),
        'stroke-dasharray': dashes,
        d: ofLoad((load) => line(share(load)), ''),
      })
    );
  };
  const used = (/** @type {Load} */ load) => load.utilisation || Number(load.tag !== '');
  // Each slot is a doubling, so that queues compare across services and runs.
  const filled = (/** @type {Load} */ {queue}) =>
    Math.ceil(Math.log2(1 + Math.round(queue))) / queueSlots;
  const noun = (/** @type {Load} */ {resource}) => brief(resource, 13);
  /** The service's own metric takes the place of a queue that is empty. @param {View} view */
  const own = (view) => {
    const {queue = 0, lags = false} = view.loads.get(name) ?? {};
    return queue < 2 && !lags ? view.metric?.(name) : null;
  };
  const queueText = (/** @type {Load | undefined} */ load) =>
    load ? compact(Math.round(load.queue)) : '–';
  return [
    readout(
      markup,
      ofLoad(noun, 'CPU'),
      ofLoad(
        ({utilisation, tag}) => (tag && !utilisation ? '' : utilisationText(utilisation)),
        '–',
      ),
      bar(used, used),
    ),
    readout(
      markup,
      (view) => brief(own(view)?.title ?? (view.loads.get(name)?.lags ? 'lag' : 'queue'), 12),
      (view) => own(view)?.text ?? queueText(view.loads.get(name)),
      bar(filled, (load) => 0.3 + filled(load), queueSlots),
    ),
  ];
}

/** @type {(box: import('./graph.mjs').ClientBox, read: View['p99']) => number | null} */
function worstOf({workloads}, read) {
  const known = workloads.flatMap((name) => read?.(name) ?? []);
  return known.length > 0 ? Math.max(...known) : null;
}

/** @type {(markup: Markup, box: import('./graph.mjs').ClientBox) => Line[]} */
function latency(markup, box) {
  /** @param {View} view */
  const text = (view) => {
    const p99 = worstOf(box, view.p99);
    return p99 === null ? '–' : span(p99);
  };
  return markup.isScene ? [{...readout(markup, 'p99', text), width: 96, height: 11}] : [];
}

/** @type {(markup: Markup, box: Box, view: View) => string} */
function tagOf({isScene}, box, view) {
  if (box.kind === 'service') {
    const {tags, elections, loads} = view;
    const tag = tags?.get(box.name) ?? elections?.news.get(box.name) ?? loads.get(box.name)?.tag;
    return tag || shortened(view.harm?.(box.name) ?? '', 17);
  }
  const outage = isScene ? worstOf(box, view.outage) : null;
  return outage === null ? '' : `outage ${outage.toFixed(outage < 100 ? 1 : 0)} s`;
}

/** A lower box, with all nodes in one row. @type {(box: Box) => Box} */
export function compacted(box) {
  if (box.kind !== 'service') return box;
  const clusters = box.rows.flatMap((row) => row.clusters);
  return {...box, subtitle: '', rows: [{label: '', place: '', hosts: box.hosts, clusters}]};
}

/** @type {(markup: Markup, box: Box) => Drawn} */
export function drawBox(markup, box) {
  const isService = box.kind === 'service';
  const lines = [
    heading(markup, box),
    ...(isService
      ? [nodeRows, counts, markup.isScene ? sceneGauges : gauges].flatMap((part) =>
          part(markup, box),
        )
      : [clientRows, latency].flatMap((part) => part(markup, box))),
  ];
  const inner = Math.max(80, ...lines.map((line) => line.width));
  const width = inner + 2 * padding;
  let content = '';
  let y = padding + 1;
  lines.forEach(({draw, height, hosts}, i) => {
    const above = lines[i - 1]?.hosts;
    if (above && hosts) {
      /** @type {(view: View, these?: string[], those?: string[]) => string} */
      const fault = ({splits}, these = above, those = hosts) =>
        between(splits.filter((split) => !isBridged(split, box.rows)), these, those);
      // Two open lines around a row would also seem to separate the rows above it from those below.
      const [first, last] = [box.rows[0].hosts, box.rows.at(-1)?.hosts];
      const around = (/** @type {View} */ view) =>
        fault(view, last) && !fault(view, first, last) ? fault(view, first) : '';
      const [start, side] = [`M-6 ${y - lineGap / 2}`, `v${height + lineGap}`];
      content +=
        markup.element('path', {display: when(fault), class: fault, d: `${start}h${width + 12}`}) +
        markup.element('path', {display: when(around), class: around, d: `${start}${side}${start}m${width + 12} 0${side}`});
    }
    content += draw(y, inner);
    y += height + lineGap;
  });
  const height = y - lineGap + padding;
  const tagIn = (/** @type {View} */ view) => tagOf(markup, box, view);
  const toneIn = (/** @type {View} */ view) =>
    ({'': 'dim', 'saturates first': 'dim', 'new leader': 'good'})[tagIn(view)] ?? 'bad';
  const frame = markup.element('rect', {
    class: (view) => `box${isService ? '' : ' clients'}${toneIn(view) === 'bad' ? ' hot' : ''}`,
    width,
    height,
    rx: 8,
  });
  const pill = {x: width / 2 - 47, y: -9, width: 94, height: 15, rx: 7};
  const tag = markup.element(
    'g',
    {display: when(tagIn)},
    markup.element('rect', {class: toneIn, ...pill}) +
      markup.element('text', {class: 'tag mid', x: width / 2, y: 2, text: tagIn}),
  );
  const [kind, name] = isService ? ['service', box.name] : ['workload', box.workloads[0]];
  const target = {kind, name, service: isService ? name : ''};
  const svg = markup.clickable(target, `${kind} ${name}`, frame + content + tag);
  return {width, height, svg, overhang: tag || markup.isScene ? -pill.y : 0};
}
