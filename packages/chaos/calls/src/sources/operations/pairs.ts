import { type Application, canSend, holesIn, holesOf, type ItemOperation, useOf } from '@qflow/systems';
import type { FollowUp, Pair } from '../../cases/subject.ts';
import { itemOrigin } from '../../engine/origins/item.ts';
import type { Entry } from '../../instruments/harness/entry.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import type { Reference } from '../../instruments/harness/reference.ts';
import { callsOf } from '../../instruments/harness/reference.ts';
import type { Sampling } from '../../instruments/harness/sampler.ts';
import { accessOfCalls } from '../../plan/conflicts/access.ts';
import { conflictOf, REASONS } from '../../plan/conflicts/conflict.ts';
import { readOf, variantOf, type WrittenOperation } from './entries.ts';

/** @property first is `entry`, or its variant for an item that has been through `prefix` */
interface Tested {
  readonly name: string;
  readonly prefix: readonly WrittenOperation[];
  readonly first: WrittenOperation;
  readonly entry: WrittenOperation;
  readonly all: readonly WrittenOperation[];
}

async function whyApart({ requester, stores, run }: Instruments, plain: Reference, other: Entry) {
  if (run.selection === 'all' || typeof run.selection === 'object') return undefined;
  const { calls } = await requester.profileOf(other);
  const reply = await requester.firstReplyTo(other);
  if (reply.outcome !== 'accepted' || calls.some(({ mayWrite }) => mayWrite)) return undefined;
  const own = accessOfCalls(callsOf(plain), stores.foreignKeys);
  const conflict = conflictOf(own, accessOfCalls(calls, stores.foreignKeys), REASONS);
  return conflict ? undefined : 'they share no table; --all-cases races them too';
}

export async function* pairsOf(context: Sampling, plain: Reference, tested: Tested): AsyncIterable<Pair> {
  const { application, requester, sampler } = context;
  const { prefix, first, entry, all } = tested;
  const { operation } = entry;
  function pair(name: string, second: WrittenOperation, before = prefix, options?: { sharedPrefix: number }): Pair {
    // The operations before the two requests may exclude each other.
    const isOptional = before.length > prefix.length || options !== undefined;
    return {
      names: [tested.name, name],
      origin: itemOrigin(context, before, options),
      entries: [first, second],
      // Another operation is held in its own experiment. A read has none, and is held here.
      held: second.effect === 'read' ? [0, 1] : [0],
      isOptional,
      async whyNot() {
        if (isOptional && requester.gateBefore(entry)) return 'only one job can be put off at a time';
        return second.operation === operation ? undefined : whyApart(context, plain, second);
      },
    };
  }
  const { jobs } = await requester.profileOf(entry);
  // Operations on other items may meet it in a row that was there before.
  const changesRows = sampler.effectOf(plain).some(({ fact }) => fact.kind === 'changed');
  for (const [name, variant] of variantsOf(application, first)) yield pair(name, variantOf(entry, variant));
  for (const read of readsBefore(context, entry)) yield pair('its read', read);
  if (first !== entry) return;

  for (const other of all.filter((one) => one !== entry)) {
    if (other.prefix.length + prefix.length === 0 ? changesRows : other.prefix.some((one) => prefix.includes(one)))
      yield pair(other.name, other, [...new Set([...prefix, ...other.prefix])]);
    if (jobs.length > 0 && other.operation.chain.slice(0, -1).join() === operation.chain.join())
      yield pair(`its ${other.name}`, variantOf(other, { follows: true }));
  }
  // Two items may meet in a stock or in the next free number: as strangers, or under one parent.
  for (const sharedPrefix of new Set(prefix.length === 0 ? [] : [0, prefix.length - 1]))
    yield pair(`${entry.name} on another ${prefix[sharedPrefix]!.name}`, entry, prefix, { sharedPrefix });
}

/** The same operation, with each choice of key and value that makes another request of it. */
function variantsOf(
  { requests }: Application,
  { operation, key }: WrittenOperation,
): readonly (readonly [string, Pick<WrittenOperation, 'key' | 'value'>])[] {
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

/** The operations that follow an entry on its item, or that share a parent with it. */
export function followUpsAmong(
  instruments: Instruments,
  entry: WrittenOperation,
  all: readonly WrittenOperation[],
): readonly FollowUp[] {
  return all.flatMap((other) => {
    const follows = other.parent === entry;
    if (other === entry || !(follows || (entry.parent !== undefined && other.parent === entry.parent))) return [];
    const entries = [entry, follows ? variantOf(other, { follows }) : other] as const;
    return { names: [entry.name, other.name], origin: itemOrigin(instruments, entry.prefix), entries, held: [0] };
  });
}

/** The read that can be sent before an operation has run. */
export const readsBefore = (instruments: Instruments, entry: WrittenOperation): readonly WrittenOperation[] =>
  canSend(useOf(entry.operation, '', ''), 'read') || entry.prefix.some((one) => one.operation.read !== undefined)
    ? [readOf(instruments, entry)]
    : [];
