// When clients had no answer. The diagram and the lab's charts both count that time as unavailable.

/**
 * @typedef {{result?: any, frames?: any[]}} Run
 * @typedef {{kind: string | null, region: string | null, count: number, longest: number,
 *   longest_from: number}} Outages
 */

/** @type {(run: Run, workload: string, region: string | null) => Outages | undefined} */
function outagesOf({result}, workload, region) {
  /** @type {Outages[]} */
  const all = result?.workloads?.[workload]?.outages ?? [];
  return all.find((each) => each.kind === null && each.region === region && each.count > 0);
}

/**
 * For how long clients have had no answer; null outside an outage. The result has the times of
 * the longest outage only. Frames, if the run has them, show the others.
 * @type {(run: Run, workload: string, region: string | null, time: number) => number | null}
 */
export function outageAt(run, workload, region, time) {
  const {frames = []} = run;
  const {count = 0, longest = 0, longest_from: from = 0} = outagesOf(run, workload, region) ?? {};
  if (from <= time && time < from + longest) return time - from;
  if (count < 2 || time >= (frames.at(-1)?.to ?? 0)) return null;
  const served = frames.findLast(
    (frame) => frame.from <= time && frame.clients[workload]?.goodput !== 0,
  );
  return served && served.to <= time ? time - served.to : null;
}

/**
 * The times at which the longest outages begin and end.
 * @type {(run: Run) => number[]}
 */
export const outageBounds = ({result}) =>
  Object.values(result.workloads)
    .flatMap(({outages = []}) => /** @type {Outages[]} */ (outages))
    .filter(({kind, count}) => kind === null && count > 0)
    .flatMap(({longest, longest_from: from}) => [from, from + longest]);
