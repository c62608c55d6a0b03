// The space-time diagram (Lamport 1978) of a violation: a lane for each process, time to the right,
// an arrow for each message; what clients did as bars, lost messages dashed and crossed.
import {messageName} from '../message_names.mjs';
import {bad, config, palette, schema, titled} from '../theme.mjs';
import {operationText, outcomeName} from '../words.mjs';
import {faultLayers} from './common.mjs';

const mostMessages = 150;
/** Messages on their way for longer than this many times the filmed stretch leave the picture. */
const longest = 4;

function what(operation) {
  const text = operationText(operation);
  return operation.outcome === 'ok' ? text : `${text} (${outcomeName(operation.outcome)})`;
}

/** So many times what followed it, a pause leaves of that no more than a hairline. */
const longPause = 10;

/**
 * Without what was long before: the old value that a stale read returns may have been written ages
 * ago. The last two operations stay.
 */
function closeUp(film) {
  const operations = [...film.operations].sort((a, b) => a.invoked - b.invoked);
  const endOf = ({completed}) => completed ?? film.to;
  const end = Math.max(...operations.map(endOf));
  const first = operations.findIndex(({invoked}, i) => {
    const pause = invoked - Math.max(...operations.slice(0, i).map(endOf));
    return i > 0 && i <= operations.length - 2 && pause > longPause * (end - invoked);
  });
  if (first < 0) return film;
  const shown = operations.slice(first);
  const room = (end - shown[0].invoked) / 4;
  const [from, to] = [shown[0].invoked - room, end + room];
  const gone = new Set(operations.slice(0, first).map(({lane}) => lane));
  shown.forEach(({lane}) => gone.delete(lane));
  return {
    ...film,
    ...{from, to, before: first},
    operations: shown,
    lanes: film.lanes.filter(({name}) => !gone.has(name)),
    messages: film.messages.filter(({sent, received}) => sent < to && (received ?? sent) > from),
  };
}

/** What is wrong, without when it was and why it is wrong: the page has all of it. */
function titleOf({title}) {
  const [what] = title.replace(/ \[[^\]]*\]/g, '').split(/[:;]|\.(?: |$)/);
  return what[0].toUpperCase() + what.slice(1);
}

/** The faults of the picture; those that last throughout it share a label, which has one place. */
function faultsWithin(faults, ms, end) {
  const stretches = new Map();
  for (const {label, from, to} of faults) {
    const stretch = [Math.max(0, ms(from)), to === null ? end : Math.min(end, ms(to))];
    if (stretch[0] >= stretch[1]) continue;
    const at = stretch.join(' ');
    stretches.set(at, {stretch, labels: [...(stretches.get(at)?.labels ?? []), label]});
  }
  return [...stretches.values()].map(({stretch: [from, to], labels}) => ({
    label: labels.join(' + '),
    from,
    to,
  }));
}

export function spacetime(run) {
  if (run.spacetime === null || run.spacetime.lanes.length === 0) return null;
  const film = closeUp(run.spacetime);
  const names = film.lanes.map((lane) =>
    lane.region && !lane.name.includes(lane.region) ? `${lane.name} · ${lane.region}` : lane.name,
  );
  const nameOf = new Map(film.lanes.map((lane, index) => [lane.name, names[index]]));
  const ms = (seconds) => (seconds - film.from) * 1e3;
  const messages = film.messages.slice(0, mostMessages).map((message) => ({
    name: messageName(message.name),
    from: nameOf.get(message.from) ?? message.from,
    to: nameOf.get(message.to) ?? message.to,
    written: ms(message.sent),
    sent: ms(message.received === null ? message.sent : (message.retransmitted ?? message.sent)),
    // A lost message ends in the middle of nowhere: shortly after it was sent.
    received: message.received === null ? ms(message.sent) : ms(message.received),
    fate: message.received === null ? 'lost' : 'arrives',
  }));
  const filmed = ms(film.to);
  const end = Math.min(
    longest * filmed,
    Math.max(filmed, ...messages.map((message) => message.received)),
  );
  const operations = film.operations.map((operation) => ({
    lane: nameOf.get(operation.lane),
    text: what(operation),
    from: ms(operation.invoked),
    to: operation.completed === null ? filmed : ms(operation.completed),
  }));
  const y = (field) => ({
    field,
    type: 'nominal',
    sort: names,
    scale: {domain: names},
    title: null,
    axis: {grid: true, tickSize: 0, domain: false},
  });
  const x = (field) => ({
    field,
    type: 'quantitative',
    title: `time (ms after ${film.from.toFixed(4)} s)`,
    scale: {domain: [0, end], nice: false},
  });
  const faults = faultsWithin(film.faults, ms, end);
  const lines = messages.filter((message) => message.from !== message.to);
  const resent = lines.filter((message) => message.sent > message.written);
  const waits = resent.length > 0 ? ', ◇ waits for a TCP retransmission' : '';
  const kinds = [...new Set(lines.map((message) => message.name))].sort();
  const color = {
    field: 'name',
    type: 'nominal',
    scale: {domain: kinds, range: kinds.map((_, i) => palette[i % palette.length])},
  };
  const dropped =
    film.messages.length > mostMessages
      ? `; the first ${mostMessages} of ${film.messages.length} messages`
      : '';
  const key = film.key === null ? '' : `, on key ${film.key}`;
  const before = film.before > 0 ? '; much earlier operations are left out' : '';
  return {
    $schema: schema,
    config: {
      ...config,
      axisY: {labelLimit: 260},
      legend: {...config.legend, columns: 4},
    },
    title: titled(
      titleOf(film),
      `the messages around the first violation${key}; bars are operations, × is a lost message${waits}${before}${dropped}`,
    ),
    width: 620,
    height: 30 * names.length,
    layer: [
      ...faultLayers(faults, end),
      {
        data: {values: lines},
        mark: {type: 'rule', strokeWidth: 1.2, opacity: 0.75, clip: true},
        encoding: {
          x: x('sent'),
          x2: {field: 'received'},
          y: y('from'),
          y2: {field: 'to'},
          color,
          strokeDash: {
            field: 'fate',
            type: 'nominal',
            scale: {
              domain: ['arrives', 'lost'],
              range: [
                [1, 0],
                [3, 3],
              ],
            },
            legend: null,
          },
          tooltip: [
            {field: 'name'},
            {field: 'from'},
            {field: 'to'},
            {field: 'sent', format: '.3f'},
            {field: 'received', format: '.3f'},
            {field: 'fate'},
          ],
        },
      },
      {
        data: {values: lines.filter((message) => message.fate === 'arrives')},
        mark: {
          type: 'point',
          filled: true,
          size: 22,
          shape: 'circle',
          opacity: 0.9,
          clip: true,
        },
        encoding: {x: x('received'), y: y('to'), color},
      },
      {
        data: {values: lines.filter((message) => message.fate === 'lost')},
        mark: {type: 'point', size: 60, shape: 'cross', angle: 45, filled: true, color: bad},
        encoding: {x: x('sent'), y: y('from')},
      },
      ...(resent.length === 0 ? [] : [{
        data: {values: resent},
        encoding: {x: x('written'), y: y('from')},
        layer: [
          {mark: {type: 'rule', strokeDash: [2, 2], color: bad, clip: true}, encoding: {x2: {field: 'sent'}}},
          {mark: {type: 'point', size: 60, shape: 'diamond', color: bad, clip: true}},
        ],
      }]),
      {
        data: {values: operations},
        mark: {type: 'bar', height: 14, color: '#333333', cornerRadius: 2},
        encoding: {x: x('from'), x2: {field: 'to'}, y: y('lane'), tooltip: [{field: 'text'}]},
      },
      {
        data: {
          values: operations.map((operation) => ({
            ...operation,
            align: operation.from > end * 0.7,
          })),
        },
        layer: [false, true].map((right) => ({
          transform: [{filter: `datum.align === ${right}`}],
          mark: {
            type: 'text',
            align: right ? 'right' : 'left',
            baseline: 'bottom',
            dy: -8,
            fontSize: 11,
            fontWeight: 600,
          },
          encoding: {x: x(right ? 'to' : 'from'), y: y('lane'), text: {field: 'text'}},
        })),
      },
    ],
  };
}
