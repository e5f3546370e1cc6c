import { type Application, canSend, holesIn, holesOf, type ItemOperation, useOf } from '@qflow/systems';
import type { Request, Scenario } from '../harness/execution.ts';
import { callsOf, type Harness, type Reference } from '../harness/harness.ts';
import { ancestorsOf } from '../harness/requester.ts';
import type { Subject } from '../harness/subjects.ts';
import { isSameTable, type Point } from '../trace/point.ts';
import { meets } from '../trace/timers.ts';

/** The request of the experiment, and one that may meet it. */
export interface Pair extends Scenario {
  readonly names: readonly [string, string];
  /** The second request varies the text of the first, so it may take the same locks in another order. */
  readonly isVaried?: true;
}

/** The traits of the operation that only a run shows. */
interface Traits {
  readonly hasJobs: boolean;
  /** It changes a row that was there before, so operations on other items may meet it there. */
  readonly changesRows: boolean;
}

export const traitsIn = async (harness: Harness, { scenario, samples }: Reference): Promise<Traits> => ({
  hasJobs: (await harness.requester.profileOf(scenario.requests[0]!.operation)).jobs.length > 0,
  changesRows: harness.linesOf(samples[0]!.facts).some(({ fact }) => fact.kind === 'changed'),
});

/** Two operations can race only where one touches a table that the other writes, or one that refers to it. */
export async function whyApart(
  { requester, stores, run }: Harness,
  plain: Reference,
  { requests: [first, second] }: Pair,
): Promise<string | undefined> {
  if (second!.operation.name === first!.operation.name || run.selection === 'all' || typeof run.selection === 'object')
    return undefined;
  const { calls, reply } = await requester.profileOf(second!.operation);
  const related = (table: string) =>
    stores.foreignKeys.flatMap((key) => (isSameTable(key.target, table) ? key.table : []));
  const widened = (call: Point): Point => ({ ...call, writes: [...call.writes, ...call.writes.flatMap(related)] });
  const others = calls.map(widened);
  if (
    reply.kind !== 'accepted' ||
    others.some(({ mayWrite }) => mayWrite) ||
    callsOf(plain).some((call) => meets(widened(call), others))
  )
    return undefined;
  return 'they share no table; --all-cases races them too';
}

export function pairsOf(application: Application, subject: Subject, { hasJobs, changesRows }: Traits): readonly Pair[] {
  const first = subject.requests[0]!;
  const { operation } = first;
  const pair = (name: string, second: Request, prefix = subject.prefix): Pair => ({
    names: [subject.name, name],
    prefix,
    requests: [first, second],
  });
  const isReadable = canSend(useOf(operation, '', ''), 'read') || subject.prefix.some(({ read }) => read !== undefined);
  const own = [
    ...variantsOf(application, first).map(([name, variant]) => pair(name, { operation, ...variant })),
    ...(isReadable ? [pair('its read', { operation, isRead: true })] : []),
  ];
  if (first.key === 'existing') return own;

  const others = application.operations
    .filter((other) => other !== operation)
    .flatMap((other) => {
      const ancestors = ancestorsOf(application, other);
      const areRoots = ancestors.length + subject.prefix.length === 0;
      const meets = areRoots ? changesRows : ancestors.some((one) => subject.prefix.includes(one));
      const isNext = other.chain.slice(0, -1).join() === operation.chain.join();
      return [
        ...(meets ? [pair(other.name, { operation: other }, [...new Set([...subject.prefix, ...ancestors])])] : []),
        ...(isNext && hasJobs ? [pair(`its ${other.name}`, { operation: other, follows: true })] : []),
      ];
    });
  // Two items may meet in a stock or in the next free number: as strangers, or under one parent.
  const depths = new Set(subject.prefix.length === 0 ? [] : [0, subject.prefix.length - 1]);
  const apart = [...depths].map((sharedPrefix) => ({
    ...pair(`${operation.name} on another ${subject.prefix[sharedPrefix]!.name}`, { operation }),
    sharedPrefix,
  }));
  return [...own, ...others, ...apart];
}

/** The same operation, with each choice of key and value that makes another request of it. */
function variantsOf(
  { requests }: Application,
  { operation, key }: Request,
): readonly (readonly [string, Omit<Request, 'operation'>])[] {
  const { name, write, hasValue } = operation;
  if (key === 'existing') return [['another overwrite', { key }]];
  const isKey = (hole: string): boolean => hole === 'key' || hole === 'uuid';
  const hasKey = holesOf(write).some(isKey);
  const varies =
    hasKey || hasValue || headerHolesOf(requests.headers, operation).some((hole) => isKey(hole) || hole === 'value');
  return [
    [`another ${name}`, {}],
    ...(varies ? [['its duplicate', { key: 'shared', value: 'shared' }] as const] : []),
    ...(hasKey && hasValue
      ? ([
          ['the same key', { key: 'shared' }],
          ['the same value', { value: 'shared' }],
        ] as const)
      : []),
  ];
}

const headerHolesOf = (headers: Readonly<Record<string, string>>, { write }: ItemOperation): readonly string[] =>
  Object.values({ ...headers, ...write.headers }).flatMap(holesIn);
