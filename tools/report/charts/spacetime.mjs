// The space-time diagram of a checker's counterexample, with a colour for each kind of message.
import {heightOf, Timeline} from '../mechanisms/diagram.mjs';
import {chartOf, colours} from '../mechanisms/scene.mjs';
import {messageName} from '../message_names.mjs';
import {palette} from '../theme.mjs';
import {operationText, outcomeName} from '../words.mjs';

const mostMessages = 150;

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

export function spacetime(run) {
  if (run.spacetime === null || run.spacetime.lanes.length === 0) return null;
  const film = closeUp(run.spacetime);
  const lanes = film.lanes.map(({name, region}) => ({name, caption: name.includes(region) ? '' : (region ?? '')}));
  const hasLane = (name) => lanes.some((lane) => lane.name === name);
  const messages = film.messages
    .slice(0, mostMessages)
    .filter(({from, to}) => from !== to && hasLane(from) && hasLane(to));
  const resent = messages.filter(({received, retransmitted}) => received !== null && retransmitted);
  const scene = new Timeline(
    {width: 860, height: heightOf(lanes.length, 32)},
    lanes,
    {...film, messages, to: Math.max(film.to, ...messages.map(({received}) => received))},
    resent.map(({retransmitted}) => retransmitted),
  );
  const kinds = [...new Set(messages.map(({name}) => messageName(name)))].sort();
  const colourOf = (kind) => palette[kinds.indexOf(kind) % palette.length];
  for (const message of messages) {
    const sent = resent.includes(message) ? message.retransmitted : message.sent;
    if (sent > message.sent) {
      scene.bar(message.from, scene.x(message.sent), scene.x(sent), colours.bad, {dashed: true});
    }
    scene.send({...message, sent}, colourOf(messageName(message.name)));
  }
  for (const each of film.operations) scene.operation(each, what(each), colours.ink, -1);
  scene.legend(kinds, colourOf);
  const waits = resent.length > 0 ? ', dashes on a lane wait for a TCP retransmission' : '';
  const dropped =
    film.messages.length > mostMessages
      ? `; the first ${mostMessages} of ${film.messages.length} messages`
      : '';
  const key = film.key === null ? '' : `, on key ${film.key}`;
  const before = film.before > 0 ? '; much earlier operations are left out' : '';
  scene.title = titleOf(film);
  scene.subtitle = `the messages around the first violation${key}; bars are operations, × is a lost message${waits}${before}${dropped}`;
  return chartOf(scene);
}
