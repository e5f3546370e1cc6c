import { isDeepStrictEqual } from 'node:util';
import { FINAL_READS, type History, type Json, type Operation, operations } from '@qflow/checkers';
import { REFUSED } from '@qflow/core';
import { leavesOf } from '../http/fields.ts';
import { fieldsIn, holesOf } from '../http/request-template.ts';
import { type Application, isWrite, operationNamed, readsOf } from './application.ts';
import type { ItemOperation } from './operations.ts';

export type ItemPromise = 'kept' | 'becomes' | 'once';

/** One promise about one item at one server, with the final requests that looked at it. */
export interface Expectation {
  readonly promise: ItemPromise;
  /** The last acknowledged write of the item, or else its only one. */
  readonly write: Operation;
  readonly f: 'read' | 'count';
  readonly server: string;
  readonly attempts: readonly Operation[];
  /** All requests of the item that are like the attempts, also those before the final reads. */
  readonly looks: readonly Operation[];
  /** How a successful request breaks the promise, or null. */
  problemIn(attempt: Operation): Problem | null;
}

/** A broken promise. Its text goes on from "an item". */
export interface Problem {
  readonly kind:
    | 'missing'
    | 'altered'
    | 'stale'
    | 'refused-write'
    | 'unreadable'
    | 'unfinished'
    | 'doubled'
    | 'undeleted';
  readonly text: string;
}

export const lastServed = ({ attempts }: Expectation): Operation | undefined =>
  attempts.findLast(({ outcome }) => outcome === 'ok');

export function isMet(expectation: Expectation): boolean {
  const last = lastServed(expectation);
  return last !== undefined && expectation.problemIn(last) === null;
}

/**
 * The unmet expectations that a queue may not have reached yet: no request has shown them met, and no later write has got through.
 */
export function behindAmong(all: readonly Expectation[]): readonly Expectation[] {
  const acknowledged = all.filter(({ write }) => write.outcome === 'ok');
  const unmet = acknowledged.filter((one) => !isMet(one));
  const open = new Set(unmet.map(({ write }) => write));
  const reachedAt = acknowledged.reduce((at, { write }) => (open.has(write) ? at : Math.max(at, write.invokedAt)), -1);
  return unmet.filter((one) => {
    const { write, looks, problemIn } = one;
    const last = lastServed(one);
    const isUndone =
      last !== undefined && ['missing', 'stale', 'unfinished', 'undeleted'].includes(problemIn(last)!.kind);
    const wasMet = looks.some((look) => look.outcome === 'ok' && problemIn(look) === null);
    return isUndone && !wasMet && write.completedAt > reachedAt;
  });
}

/** Everything that must hold in the end for the writes of a history. The final reads and the checks share this list. */
export function expectationsIn(
  history: History,
  application: Pick<Application, 'operations' | 'services'>,
): readonly Expectation[] {
  const servers = application.services.flatMap(({ role = 'server', nodes }) => (role === 'server' ? nodes : []));

  return byItem(operations(history)).flatMap((all) => {
    const writes = all.filter(isWrite);
    // An operation may have changed the item in any way, so only the last one that may have happened is judged.
    const operation = operationNamed(
      application,
      (writes.findLast(({ outcome }) => outcome !== 'fail') ?? writes[0])?.f ?? '',
    );
    if (operation === undefined) return [];
    const { name, effect, becomes, once, needsId, isRetried } = operation;
    const own = writes.filter(({ f }) => f === name);
    const write = own.findLast(({ outcome }) => outcome === 'ok') ?? own[0]!;
    const expect = (
      promise: ItemPromise,
      f: Expectation['f'],
      server: string,
      problemIn: Expectation['problemIn'],
    ): Expectation => {
      const looks = all.filter((one) => one.f === f && readsOf(one.value) === name && one.invokedAt > write.invokedAt);
      const attempts = looks.filter((one) => one.phase === FINAL_READS && one.invocation.node === server);
      return { promise, write, f, server, attempts, looks, problemIn };
    };
    const isAcknowledged = write.outcome === 'ok';
    const hasId = isAcknowledged && write.completion?.exchange?.isUnnamed !== true;
    const isRefused =
      own.every(({ completion }) => completion?.error === REFUSED) && effect === 'stored' && !needsId.read;
    const isCounted =
      once !== undefined && own.every(({ value }) => value === write.value) && (hasId || !needsId.count);
    const isReadable = isAcknowledged && (hasId || !needsId.read);
    const ofKept = (read: Operation) => (effect === 'gone' ? undeleted(read) : wrongValue(read, write, writes));
    return [
      ...(isReadable ? servers : []).flatMap((server) => [
        ...(effect === null ? [] : [expect('kept', 'read', server, ofKept)]),
        ...(becomes === undefined ? [] : [expect('becomes', 'read', server, (read) => wrongField(read, becomes))]),
      ]),
      ...(isRefused
        ? [expect('kept', 'read', servers[0]!, ({ result }) => (result === write.value ? refusedWrite : null))]
        : []),
      ...(isCounted
        ? [expect('once', once.ask ? 'count' : 'read', servers[0]!, (one) => wrongCount(one, isAcknowledged))]
        : []),
      ...(isRetried && once === undefined && isReadable && operation.read !== undefined
        ? [expect('once', 'read', servers[0]!, () => secondRecord(own, fieldsIn(name, holesOf(operation.read!))))]
        : []),
    ];
  });
}

const undeleted = ({ result }: Operation): Problem | null =>
  result === null ? null : { kind: 'undeleted', text: 'is still there after its deletion' };

/** Two acknowledgements of one write that name different records. */
function secondRecord(attempts: readonly Operation[], ids: readonly string[]): Problem | null {
  const valuesOf = (id: string) => [...new Set(attempts.flatMap(({ completion }) => completion?.exchange?.[id] ?? []))];
  const id = ids.find((one) => valuesOf(one).length > 1);
  return id === undefined
    ? null
    : { kind: 'doubled', text: `was stored again when it was repeated: {${id}} is ${valuesOf(id).join(' and ')}` };
}

export function byItem(all: readonly Operation[]): readonly Operation[][] {
  const found = new Map<string | undefined, Operation[]>();
  for (const operation of all) {
    if (!found.has(operation.key)) found.set(operation.key, []);
    found.get(operation.key)!.push(operation);
  }
  return [...found.values()];
}

const refusedWrite: Problem = { kind: 'refused-write', text: 'shows the value of a refused write' };

function wrongValue({ result }: Operation, acknowledged: Operation, writes: readonly Operation[]): Problem | null {
  const attempts = writes.filter(({ value }) => value === result);
  const source =
    attempts.find(({ outcome }) => outcome === 'ok') ??
    attempts.find(({ outcome }) => outcome === 'info') ??
    attempts[0];
  if (source === undefined)
    return result === null
      ? { kind: 'missing', text: 'is missing' }
      : { kind: 'altered', text: 'shows a value that was never written' };
  if (result === acknowledged.value || source.outcome === 'info') return null;
  return source.outcome === 'ok' ? { kind: 'stale', text: 'shows an older value' } : refusedWrite;
}

/** The paths and values of each end that `becomes` allows. */
export const endsOf = (becomes: ItemOperation['becomes'] = {}) => [becomes].flat().map((end) => leavesOf(end as Json));

/** Null if the read has all fields of one end. Otherwise it tells the first wrong field of each. */
export function wrongField({ result, completion }: Operation, becomes: ItemOperation['becomes']): Problem | null {
  if (result === null) return { kind: 'unfinished', text: 'is missing' };
  const fields: Readonly<Record<string, Json>> = Object(completion?.exchange?.fields);
  const filled = (value: Json): Json =>
    typeof value === 'string' ? value.replaceAll('{value}', String(result)) : value;
  const wanted = new Map<string, Set<string>>();
  for (const end of endsOf(becomes)) {
    const wrong = end.find(([path, value]) => !isSame(fields[path] ?? null, filled(value)));
    if (wrong === undefined) return null;
    const [path, value] = wrong;
    wanted.set(path, new Set(wanted.get(path)).add(JSON.stringify(filled(value))));
  }
  const texts = [...wanted].map(
    ([path, values]) => `${path} ${JSON.stringify(fields[path] ?? null)}, not ${[...values].join(' or ')}`,
  );
  return { kind: 'unfinished', text: `has ${texts.join(', and ')}` };
}

const isSame = (found: Json, wanted: Json): boolean =>
  typeof wanted === 'object' ? isDeepStrictEqual(found, wanted) : String(found) === String(wanted);

function wrongCount({ completion }: Operation, isAcknowledged: boolean): Problem | null {
  const count = Number(completion?.exchange?.count ?? 0);
  if (count > 1) return { kind: 'doubled', text: `has ${count} entries` };
  return count === 0 && isAcknowledged ? { kind: 'unfinished', text: 'has no entry' } : null;
}
