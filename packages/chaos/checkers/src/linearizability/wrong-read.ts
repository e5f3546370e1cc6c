import { named } from '../evidence/named.ts';
import { short } from '../evidence/short.ts';
import { countWhile } from '../history/count-while.ts';
import type { Json } from '../history/history.ts';
import type { Operation } from '../history/operations.ts';
import { keyOf, type ValueKey } from '../history/value-key.ts';
import type { Call, Witness } from './models/model.ts';

/** An operation on a register. A compare-and-set both finds and leaves a value. */
interface Access {
  readonly operation: Operation;
  readonly call: Call;
  readonly found: Json | undefined;
  readonly left: Json | undefined;
  /** The first operation to end that shows this write to have taken effect: the write itself, or a reader of its value. */
  shownBy: Access;
}

interface Value {
  readonly isInitial: boolean;
  /** In the order of their invocations. */
  readonly writes: Access[];
  /** For each of `writes`: of it and those before it, the one that is last to have surely taken effect. */
  readonly latest: Access[];
  /** Of a value with one source: the compare-and-set that is first to have surely replaced it. */
  replacedBy?: Access;
}

const beginOf = ({ operation }: Access): number => operation.invokedAt;
const endOf = ({ operation }: Access): number => operation.completedAt;
const heldAt = ({ found, left }: Access): Json => (left === undefined ? found! : left);
const show = (value: Json): string => short(JSON.stringify(value), 80);

/**
 * The first read of a register that is wrong in every order, with the write that it missed, in O(n log n). Values may repeat.
 * Undefined where no single read is to blame, as when two reads disagree on the order of two concurrent writes.
 */
export function wrongRead(
  operations: readonly Operation[],
  calls: readonly Call[],
  initial: Json,
  describe: (call: Call) => string,
): Witness | undefined {
  if (calls.some(({ f, value }) => f !== 'read' && f !== 'write' && !(f === 'cas' && Array.isArray(value))))
    return undefined;
  const accesses = calls.flatMap((call, at) => accessOf(operations[at]!, call) ?? []);
  const ended = accesses.filter((one) => Number.isFinite(endOf(one))).sort((one, other) => endOf(one) - endOf(other));
  const entryOf = valuesOf(accesses, ended, initial);
  const name = ({ operation, call }: Access): string => named(operation, short(describe(call), 80));

  // Of the operations that have ended: the last to begin, and the last to begin with another value than that one's.
  let [last, lastOther]: (Access | undefined)[] = [];
  let lastWrite: Access | undefined;
  let passed = 0;
  for (const read of accesses) {
    for (; passed < ended.length && endOf(ended[passed]!) < beginOf(read); passed++) {
      const one = ended[passed]!;
      if (one.left !== undefined) lastWrite = one;
      const isOther: boolean = last !== undefined && keyOf(heldAt(one)) !== keyOf(heldAt(last));
      if (last === undefined || beginOf(one) > beginOf(last)) [last, lastOther] = [one, isOther ? last : lastOther];
      else if (isOther && (lastOther === undefined || beginOf(one) > beginOf(lastOther))) lastOther = one;
    }
    if (read.found === undefined || !Number.isFinite(endOf(read))) continue;
    const { isInitial, writes, latest, replacedBy } = entryOf(read.found);
    const source = latest[countWhile(writes, (write) => beginOf(write) < endOf(read)) - 1];
    if (source === undefined && !isInitial) return unwritten(read, writes[0], lastWrite);

    const newer = last !== undefined && keyOf(heldAt(last)) === keyOf(read.found) ? lastOther : last;
    const storedAt = source === undefined ? -1 : endOf(source.shownBy);
    if (newer !== undefined && beginOf(newer) > storedAt) {
      const write = newer.left === undefined ? soleWriteOf(entryOf(heldAt(newer))) : newer;
      const isEvident = write !== undefined && beginOf(write) > storedAt && endOf(write) < beginOf(read);
      return stale(read, write ?? newer, isEvident ? write : newer, [source, source?.shownBy]);
    }
    if (replacedBy !== undefined && endOf(replacedBy.shownBy) < beginOf(read))
      return stale(read, replacedBy, replacedBy.shownBy, [source]);
  }
  return undefined;

  function stale(read: Access, missed: Access, shownBy: Access, others: readonly (Access | undefined)[]): Witness {
    const did = missed.left === undefined ? 'had found a newer value than' : 'had replaced';
    const proof = missed === shownBy ? '' : `, as ${name(shownBy)} shows`;
    const reason = `${name(read)} is stale: before it began, ${name(missed)} ${did} ${show(read.found!)}${proof}`;
    return witness(reason, [read, missed, shownBy, ...others]);
  }

  function unwritten(read: Access, later: Access | undefined, before: Access | undefined): Witness {
    const what = later === undefined ? ', which nobody wrote' : ` before ${name(later)} began`;
    const instead = before === undefined ? '' : `; the last write to end before it was ${name(before)}`;
    return witness(`${name(read)} found ${show(read.found!)}${what}${instead}`, [read, later, before]);
  }
}

const witness = (reason: string, accesses: readonly (Access | undefined)[]): Witness => ({
  reason,
  operations: [...new Set(accesses)].flatMap((one) => one?.operation ?? []),
});

/** Undefined for a read without a response, and for a refused compare-and-set. */
function accessOf(operation: Operation, call: Call): Access | undefined {
  const { f, value, result } = call;
  if (f === 'read' ? result === undefined : f === 'cas' && result === false) return undefined;
  const pair = value as readonly Json[];
  const [found, left] = f === 'cas' ? [pair[0] ?? null, pair[1] ?? null] : f === 'read' ? [result] : [undefined, value];
  const access = { operation, call, found, left } as Access;
  access.shownBy = access;
  return access;
}

const soleWriteOf = ({ isInitial, writes }: Value): Access | undefined =>
  isInitial || writes.length > 1 ? undefined : writes[0];

function valuesOf(accesses: readonly Access[], ended: readonly Access[], initial: Json): (value: Json) => Value {
  const values = new Map<ValueKey, Value>();
  function entryOf(value: Json): Value {
    const key = keyOf(value);
    if (!values.has(key)) values.set(key, { isInitial: key === keyOf(initial), writes: [], latest: [] });
    return values.get(key)!;
  }
  for (const access of accesses) if (access.left !== undefined) entryOf(access.left).writes.push(access);

  // A reader shows the only write of its value, and through a compare-and-set the writes that this one builds on.
  const sourceOf = ({ found }: Access) => (found === undefined ? undefined : soleWriteOf(entryOf(found)));
  for (const reader of ended) {
    for (let write = sourceOf(reader); write && endOf(reader) < endOf(write.shownBy); write = sourceOf(write))
      write.shownBy = reader;
  }

  const isLater = (one: Access, other: Access | undefined) => !other || endOf(one.shownBy) > endOf(other.shownBy);
  for (const access of accesses) {
    if (access.left === undefined) continue;
    const { latest } = entryOf(access.left);
    latest.push(isLater(access, latest.at(-1)) ? access : latest.at(-1)!);
    if (access.found === undefined || keyOf(access.found) === keyOf(access.left)) continue;
    const old = entryOf(access.found);
    const hasOneSource = old.writes.length + Number(old.isInitial) === 1;
    if (hasOneSource && (old.replacedBy === undefined || isLater(old.replacedBy, access))) old.replacedBy = access;
  }
  return entryOf;
}
