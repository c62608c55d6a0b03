// In how many trials checks held and expectations were met.
import {folded, table} from '../html.mjs';
import {intervalName, shareOfTrials} from '../words.mjs';
import {withVerdictName} from './expectations.mjs';
import {tablesHtml} from './tables.mjs';

function shareRow(name, share, tone) {
  const {times, interval} = shareOfTrials(share);
  return {cells: [name, {text: times.replaceAll(' ', '\u00a0'), tone}, interval]};
}

const toneOf = ({value}) => (value === null ? undefined : value === 1 ? 'good' : 'bad');

/** In how many trials each check held. */
export function promisesTable({trials, page}) {
  const rows = Object.keys(trials.checks);
  if (rows.length === 0) return '';
  const always = Object.values(trials.checks).filter(({held}) => held.value === 1).length;
  const scope = Object.values(trials.checks).some(({held}) => held.sampled) ? ' a sample of' : '';
  return folded(
    `Checks not violated in${scope} any trial: ${always} of ${rows.length}`,
    tablesHtml(page, 'checks'),
    always < rows.length,
  );
}

/** In how many trials each expectation was met. */
export function expectationsTable(trials) {
  if (trials.expectations.length === 0) return '';
  const rows = trials.expectations.map(({text, met}) =>
    shareRow(withVerdictName(text), met, toneOf(met)),
  );
  return table(['expectation', 'met in', intervalName(trials.confidence)], rows);
}

export function seedsOf(trials) {
  return `${trials.trials} trials, seed ${trials.seeds?.[0] ?? '?'} and others`;
}
