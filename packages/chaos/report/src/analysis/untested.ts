import { type ChaosTestResults, groupBy } from '@qflow/core';
import { detailsOf, partsLeftOut, verifiedFaults } from '../details.ts';
import { areComparable, type RunRecord, recordOf } from '../history/record.ts';
import { dateOf } from '../quantities.ts';
import { type Tested, topologyOf } from './topology.ts';

/** Experiments, checks or parts of the system that were not tested, for one reason. */
export interface Gap {
  readonly subjects: readonly string[];
  readonly reason: string;
}

type Entry = readonly [subject: string, reason: string];

/** `never`: experiments without a pass or a failure in any of these runs. `notNow`: all other gaps of this run. */
export function untestedIn(
  result: ChaosTestResults,
  earlier: readonly RunRecord[],
): Readonly<Record<'never' | 'notNow', readonly Gap[]>> {
  const record = recordOf(result);
  const lastVerdicts = new Map(
    earlier
      .filter((run) => areComparable({ ...run, settings: record.settings }, record) && run.settings.failureRate !== 0)
      .flatMap(({ experiments, startedAt }) =>
        experiments
          .filter(isDecided)
          .map(({ id, verdict }) => [id, `last verdict: ${verdict}, ${dateOf(startedAt)}`] as const),
      ),
  );
  const open = undecided(result);
  const { services, calls } = topologyOf(result);
  const spared = [
    ...services.filter(isSpared).map(({ name }) => `service ${name}`),
    ...calls.filter(isSpared).map(({ from, to }) => `link ${from} → ${to}`),
  ];
  return {
    never: byReason(open.filter(([id]) => !lastVerdicts.has(id))),
    notNow: byReason([
      ...spared.map((part): Entry => [part, 'no verified fault']),
      ...open
        .filter(([id]) => lastVerdicts.has(id))
        .map(([id, reason]): Entry => [id, `${reason} (${lastVerdicts.get(id)})`]),
      ...partsLeftOut(result).map(({ what, why }): Entry => [what, why]),
    ]),
  };
}

const isDecided = ({ verdict }: { readonly verdict: string }): boolean => verdict === 'pass' || verdict === 'fail';

const isSpared = ({ experiments }: Tested): boolean =>
  experiments.every((one) => one.cases === undefined && verifiedFaults(one).length === 0);

const undecided = (result: ChaosTestResults): readonly Entry[] => [
  ...detailsOf(result).flatMap((detail): Entry[] => {
    if (!isDecided(detail)) return [[detail.id, `${detail.verdict}: ${detail.reason}`]];
    return result.run.settings.failureRate === 0 ? [[detail.id, 'control run without faults']] : [];
  }),
  // A merged result has the list of its first shard.
  ...(result.run.audit?.omitted ?? [])
    .filter(({ id }) => detailsOf(result).every((detail) => detail.id !== id))
    .map(({ id, reason }): Entry => [id, reason]),
];

const byReason = (entries: readonly Entry[]): readonly Gap[] =>
  [...groupBy(entries, ([, reason]) => reason)].map(([reason, own]) => ({
    reason,
    subjects: own.map(([subject]) => subject),
  }));
