// What weak consistency looks like: stale reads, diverged replicas, followers that lag, leaders.
import {leaderlessStates} from '../mechanisms/shards.mjs';
import {rows} from '../read.mjs';
import {amount, counted, inPhase, percent, span} from '../words.mjs';
import {axisOfShares, extremesOf, inTheMean, intervalOf, overTime, placed, pointOf, withGaps} from './common.mjs';

export function staleReads(run, workload) {
  const found = placed(rows(run, 'workload', ['stale_fraction'], workload), run, 0.5);
  const values = found.map((row) => pointOf(row, workload));
  const {phases} = run.result.workloads[workload];
  if (values.length === 0 || !phases.all.stale_reads) return null;
  const phase = run.facts?.workloads?.[workload]?.stalest_phase ?? 'all';
  const [, peak] = extremesOf(values, run.result);
  const top = peak?.phase === phase ? `, with a peak of ${percent(peak.value)}` : '';
  return overTime({
    title: `Stale reads average ${percent(phases[phase].stale_fraction)}${inPhase(phase)}${top}`,
    subtitle:
      'share of reads that missed a write which had completed, or been read, before they began',
    result: run.result,
    of: workload,
    values: withGaps(values, intervalOf(run)),
    names: [workload],
    y: axisOfShares('stale reads', {domainMin: 0}),
    tooltipFormat: '.2%',
  });
}

const ages = {staleness_mean: 'mean', staleness_max: 'max'};

/**
 * For how long what stale reads returned had been out of date, over the time of the run. Of trials
 * it is the mean of those in which a read was stale then.
 */
export function stalenessOverTime(run, workload) {
  const order = Object.values(ages);
  const found = placed(rows(run, 'workload', Object.keys(ages), workload), run, 0.5);
  const most = Math.max(...found.map((row) => row.value));
  const [unit, factor] = most < 1 ? ['ms', 1e3] : ['s', 1];
  const values = found
    .map((row) => pointOf(row, ages[row.metric], factor))
    .sort((a, b) => order.indexOf(a.series) - order.indexOf(b.series) || a.time - b.time);
  if (values.length === 0) return null;
  const worst = values.reduce((a, b) => (b.value > a.value ? b : a));
  const drawn = withGaps(values, intervalOf(run));
  // A value between two gaps has no line; only a point shows it.
  const isolated = drawn.some(({series, value}, i) =>
    [drawn[i - 1], drawn[i + 1]].every(
      (next) => value !== null && (next?.series !== series || next.value === null),
    ),
  );
  return overTime({
    title: `Staleness peaks at ${span(most)}${inTheMean(values)}, at ${worst.time.toFixed(1)} s`,
    subtitle: `how long the value of a stale read had been out of date${run.trials ? '; trials without a stale read at that time are left out' : ''}`,
    result: run.result,
    of: workload,
    values: drawn,
    names: order,
    y: {
      title: `staleness (${unit})`,
      scale: {domainMin: 0},
      axis: {tickCount: 6},
    },
    mark: isolated ? {point: {size: 14, filled: true}} : {},
  });
}

export function divergedKeys(run, service) {
  const found = placed(rows(run, 'service', ['diverged_keys'], service), run, 1);
  const values = found.map((row) => pointOf(row, service));
  if (values.length === 0 || values.every((value) => value.value === 0)) return null;
  const healing = run.result.services[service].convergence.after.find(
    (after) => after.diverged_keys > 0,
  );
  const end = Math.max(run.result.duration, ...values.map((value) => value.time));
  const most = Math.max(...values.map((value) => value.value));
  return overTime({
    title: healing
      ? `${counted(healing.diverged_keys, 'key')} ${healing.diverged_keys === 1 ? 'has' : 'have'} ` +
        `diverged when "${healing.fault}" ends; ` +
        (healing.converged_after === null
          ? 'some never converge'
          : `all converge ${span(healing.converged_after)} later`)
      : `Replicas differ in at most ${counted(most, 'key')}${inTheMean(values)}`,
    subtitle: 'keys whose replicas differ, including writes still being replicated',
    result: {...run.result, duration: end},
    values,
    names: [service],
    y: {title: 'diverged keys', scale: {domainMin: 0}, axis: {tickMinStep: 1}},
  });
}

export function replicationLag(run, service) {
  const found = placed(rows(run, 'service', ['replication_lag'], service), run, 1);
  const drawn = found
    .map((row) => pointOf(row, service, 1))
    .filter((point) => point.time <= run.result.duration);
  if (drawn.length === 0) return null;
  const most = Math.max(...drawn.map((point) => point.value));
  const values = found.map((row) => pointOf(row, service, most < 1 ? 1e3 : 1));
  return overTime({
    title: `Replication lag reaches ${span(most)}${inTheMean(values)}`,
    subtitle: 'the largest replication lag of any follower, sampled once an interval',
    result: run.result,
    values: withGaps(values, intervalOf(run)).filter((value) => value.time <= run.result.duration),
    names: [service],
    y: {title: `replication lag (${most < 1 ? 'ms' : 's'})`, scale: {domainMin: 0}, axis: {tickCount: 6}},
  });
}

/**
 * That two believe it is no split brain yet: a deposed leader does not know it, and whom a majority
 * has to follow can do nothing. Where a partition leaves both sides available, either one writes.
 */
function titleOfLeaders(most, {services, diagnosis}, service) {
  const {claims, phases} = services[service];
  const {conflicts} = phases.all;
  const isSplit = (event) => event.service === service && event.at === null;
  const bothAnswered = diagnosis
    ? diagnosis.split_brain?.includes(service) ||
      diagnosis.episodes.some(({events}) => events.some(isSplit))
    : claims?.partition === 'A';
  if (!bothAnswered && conflicts === 0) {
    const lost = phases.all.rolled_back_writes;
    const harm = lost > 0 ? `with ${counted(lost, 'write')} rolled back` : 'but no writes conflict';
    return `${most} nodes claim to be leader at once, ${harm}`;
  }
  const harm = conflicts > 0 ? `, with ${counted(conflicts, 'conflict')}` : '';
  return `Split brain: ${most} leaders at once${harm}`;
}

function titleOfVacancy(values) {
  const last = values.findLastIndex(({value}) => value > 0);
  if (last < 0) return 'There is never a leader';
  if (last === values.length - 1) {
    const vacant = values
      .slice(0, -1)
      .map(({time, value}, i) => (value > 0 ? 0 : values[i + 1].time - time));
    return `There is no leader for about ${amount(vacant.reduce((a, b) => a + b, 0))} s in total`;
  }
  return `There is no leader from ${Number(values[last + 1].time.toFixed(1))} s to the end of the run`;
}

/**
 * How many shards have a leader. Null without mechanisms.json, or if it shows no loss of one.
 * @type {(run: Record<string, any>, service: string) => object | null}
 */
function shardsWithLeader({mechanisms, result}, service) {
  /** @type {Record<string, any>[]} */
  const stores = mechanisms?.shards ?? [];
  const store = stores.find((each) => each.service === service && each.unit === 'shard');
  /** @type {{to: number, map: number, states: Record<number, string>}[]} */
  const frames = store?.frames ?? [];
  const samples = frames.map(({to, map, states}) => {
    /** @type {number[]} */
    const keys = store?.maps[map].keys;
    const serving = [...keys.keys()].filter((shard) => keys[shard] > 0);
    const vacant = serving.filter((shard) => leaderlessStates.includes(states[shard]));
    return {time: to, all: serving.length, vacant: vacant.length};
  });
  const most = Math.max(0, ...samples.map(({vacant}) => vacant));
  const first = samples.findIndex(({vacant}) => vacant === most);
  if (most === 0) return null;
  const end = samples.slice(first).find(({vacant}) => vacant < most);
  const at = (/** @type {{time: number}} */ {time}) => `${Number(time.toFixed(1))} s`;
  return overTime({
    title:
      `${most} of ${counted(samples[first].all, 'shard')} ${most === 1 ? 'has' : 'have'} no leader ` +
      `from ${at(samples[first])} to ${end ? at(end) : 'the end of the run'}`,
    subtitle: `shards that have a leader, sampled every ${span(frames[0].to)}; the first election is left out`,
    result,
    values: samples.map(({time, all, vacant}) => ({time, series: service, value: all - vacant})),
    names: [service],
    y: {title: 'shards with a leader', axis: {tickMinStep: 1, format: 'd'}, scale: {domainMin: 0}},
    mark: {interpolate: 'step-after'},
  });
}

export function leaders(run, service) {
  const {all} = run.result.services[service].phases;
  if ((all.leader_changes ?? null) === null) return null; // it has no leaders, or keeps no data
  const values = placed(rows(run, 'service', ['leaders'], service), run, 1)
    .map((row) => ({time: row.time, series: service, value: row.value}))
    .filter((value) => value.time <= run.result.duration);
  if (values.length === 0 || values.every((value) => value.value === 1)) return null;
  const most = Math.max(...values.map((value) => value.value));
  const byShard = most > 1 ? null : shardsWithLeader(run, service);
  if (byShard) return byShard;
  const where = run.result.services[service].copies > 1 ? ', in at least one shard' : '';
  return overTime({
    title: most > 1 ? titleOfLeaders(most, run.result, service) : titleOfVacancy(values) + where,
    subtitle: `nodes that claim to be leader${where && ' in the worst shard'}, sampled once an interval`,
    result: run.result,
    values,
    names: [service],
    y: {title: 'leaders', axis: {tickMinStep: 1, format: 'd'}, scale: {domainMin: 0}},
    mark: {interpolate: 'step-after'},
  });
}
