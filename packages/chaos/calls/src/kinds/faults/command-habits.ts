import { storedIn } from '../../instruments/effects/compare.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { isSent } from '../../instruments/effects/roles.ts';
import { jsonIn } from '../../instruments/http/message.ts';
import type { Change } from '../../instruments/state/stores.ts';
import { hasData } from '../../instruments/trace/call.ts';
import { once } from '../attempts/context.ts';
import { graderIn } from '../attempts/judged.ts';

export interface Habits {
  /** Those that a run without a fault leaves too, such as the date of the next bill. */
  readonly leases: readonly string[];
}

const liesAhead = (cell: string): boolean => {
  const [time, zone] = /\d{4}-\d\d-\d\d[T ][\d:.]+(Z|[+-][\d:]+)?/.exec(cell) ?? [];
  return time !== undefined && Date.parse(zone ? time : `${time}Z`) > Date.now();
};

/** The keys that will expire, and the columns that have got a time in the future. */
export const leasesIn = (changes: readonly Change[]): readonly string[] =>
  changes.flatMap(({ table, expires, before = '{}', after }) => {
    if (after === undefined) return [];
    if (expires) return table;
    const old = jsonIn(before) ?? {};
    return Object.entries(jsonIn(after) ?? {}).flatMap(([column, cell]) =>
      JSON.stringify(cell) !== JSON.stringify(old[column]) && liesAhead(JSON.stringify(cell))
        ? `${table}.${column}`
        : [],
    );
  });

/** Also masks the one row that each run writes, with work or without. Cases run a command more often than their references do. */
export const habitsOf = once(async ({ sampler, plain, stores, recorder }): Promise<Habits> => {
  const execution = await sampler.begin(plain.scenario);
  await execution.complete(0, true);
  const leases = leasesIn(await stores.changes());
  await (await execution.fromNow()).complete();
  const first = storedIn(sampler.effectOf(plain));
  const second = sampler.linesOf(await execution.observeStores());
  const grader = graderIn({ sampler }, { after: 'fault', outcomes: [] });
  const columnsIn = (lines: readonly Line[], { name }: Line) =>
    lines.flatMap((one) => (one.name === name ? [...one.fields.keys()].sort().join() : []));
  const isOfEachRun = (line: Line): boolean =>
    !isSent(line.fact) &&
    !grader.isInsistedOn(line) &&
    columnsIn(first, line).length === 1 &&
    columnsIn(first, line).join() === columnsIn(second, line).join();
  const foundNoWork = second.length < first.length && recorder.trace.some((call) => hasData(call) && call.isEmpty);
  for (const { fact } of foundNoWork ? second.filter(isOfEachRun) : []) sampler.masks.hideRows(fact);
  return { leases };
});
