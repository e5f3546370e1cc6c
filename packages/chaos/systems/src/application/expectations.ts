import { isDeepStrictEqual } from 'node:util';
import { FINAL_READS, type History, type Json, type Operation, operations } from '@qflow/checkers';
import { leavesOf } from '../http/fields.ts';
import { fieldsIn, holesOf } from '../http/request-template.ts';
import type { Application } from './application.ts';

export type ItemPromise = 'kept' | 'becomes' | 'once';

/** One promise about one item at one server, with the final requests that looked at it. */
export interface Expectation {
  readonly promise: ItemPromise;
  /** The last acknowledged write of the item, or else its only one. */
  readonly write: Operation;
  readonly f: 'read' | 'count';
  readonly server: string;
  readonly attempts: readonly Operation[];
  /** How a successful request breaks the promise, or null. */
  problemIn(attempt: Operation): Problem | null;
}

/** A broken promise. Its text goes on from "an item". */
export interface Problem {
  readonly kind: 'missing' | 'altered' | 'stale' | 'refused-write' | 'unreadable' | 'unfinished' | 'doubled';
  readonly text: string;
}

export const lastServed = ({ attempts }: Expectation): Operation | undefined =>
  attempts.findLast(({ outcome }) => outcome === 'ok');

export function isMet(expectation: Expectation): boolean {
  const last = lastServed(expectation);
  return last !== undefined && expectation.problemIn(last) === null;
}

/** Everything that must hold in the end for the writes of a history. The final reads and the checks share this list. */
export function expectationsIn(
  history: History,
  { requests, services }: Pick<Application, 'requests' | 'services'>,
): readonly Expectation[] {
  const { becomes, once } = requests.promises ?? {};
  const servers = services.flatMap(({ role = 'server', nodes }) => (role === 'server' ? nodes : []));
  const countNeedsId = fieldsIn('write', holesOf(once?.ask ?? requests.read)).length > 0;

  return byItem(history).flatMap((all) => {
    const writes = all.filter(({ f }) => f === 'write');
    const write = writes.findLast(({ outcome }) => outcome === 'ok') ?? writes[0];
    if (write === undefined) return [];
    const expect = (
      promise: ItemPromise,
      f: Expectation['f'],
      server: string,
      problemIn: Expectation['problemIn'],
    ): Expectation => {
      const attempts = all.filter(
        (one) =>
          one.f === f && one.phase === FINAL_READS && one.invocation.node === server && one.invokedAt > write.invokedAt,
      );
      return { promise, write, f, server, attempts, problemIn };
    };
    const isAcknowledged = write.outcome === 'ok';
    const isCounted = once !== undefined && writes.length === 1 && (isAcknowledged || !countNeedsId);
    return [
      ...(isAcknowledged ? servers : []).flatMap((server) => [
        expect('kept', 'read', server, (read) => wrongValue(read, write, writes)),
        ...(becomes === undefined
          ? []
          : [expect('becomes', 'read', server, (read) => wrongField(read, becomes as Json))]),
      ]),
      ...(isCounted
        ? [expect('once', once.ask ? 'count' : 'read', servers[0]!, (one) => wrongCount(one, isAcknowledged))]
        : []),
    ];
  });
}

function byItem(history: History): readonly Operation[][] {
  const found = new Map<string | undefined, Operation[]>();
  for (const operation of operations(history)) {
    if (!found.has(operation.key)) found.set(operation.key, []);
    found.get(operation.key)!.push(operation);
  }
  return [...found.values()];
}

function wrongValue({ result }: Operation, acknowledged: Operation, writes: readonly Operation[]): Problem | null {
  const source = writes.find(({ value }) => value === result);
  if (source === undefined)
    return result === null
      ? { kind: 'missing', text: 'is missing' }
      : { kind: 'altered', text: 'shows a value that was never written' };
  if (source === acknowledged || source.outcome === 'info') return null;
  return source.outcome === 'ok'
    ? { kind: 'stale', text: 'shows an older value' }
    : { kind: 'refused-write', text: 'shows the value of a refused write' };
}

function wrongField({ result, completion }: Operation, becomes: Json): Problem | null {
  if (result === null) return { kind: 'unfinished', text: 'is missing' };
  const fields: Readonly<Record<string, Json>> = Object(completion?.exchange?.fields);
  for (const [path, written] of leavesOf(becomes)) {
    const wanted = typeof written === 'string' ? written.replaceAll('{value}', String(result)) : written;
    const found = fields[path] ?? null;
    const isSame = typeof wanted === 'object' ? isDeepStrictEqual(found, wanted) : String(found) === String(wanted);
    if (!isSame)
      return { kind: 'unfinished', text: `has ${path} ${JSON.stringify(found)}, not ${JSON.stringify(wanted)}` };
  }
  return null;
}

function wrongCount({ completion }: Operation, isAcknowledged: boolean): Problem | null {
  const count = Number(completion?.exchange?.count ?? 0);
  if (count > 1) return { kind: 'doubled', text: `has ${count} entries` };
  return count === 0 && isAcknowledged ? { kind: 'unfinished', text: 'has no entry' } : null;
}
