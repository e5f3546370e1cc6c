import { type Checker, fail, linesOf, type Operation, operations, pass } from '@qflow/checkers';
import { isWrite } from '../application.ts';
import { byItem } from '../expectations.ts';

/** This status says that the work is still to come. */
const ACCEPTED = 202;

/** An acknowledged write to an item that had a value before. */
interface Update {
  readonly write: Operation;
  readonly showsOwn: boolean;
  /** The write whose value the response has instead. */
  readonly older: Operation | undefined;
}

export const freshResponses: Checker = {
  name: 'fresh-responses',
  meaning: 'A write that usually responds with its new value never responds with an older one instead.',
  category: 'safety',
  severity: 'minor',
  onlyWarns: true,
  isFinalOnceFailed: true,
  advice: 'Build the response from the written row, or read it from the primary. A replica or a cache may lag behind.',
  check(history) {
    const all = byItem(operations(history).filter(isWrite)).flatMap(updatesIn);
    const judged = [...new Set(all.map(kindOf))]
      .map((kind) => all.filter((one) => kindOf(one) === kind))
      .filter(usuallyShowOwn)
      .flat();
    const stale = judged.filter(({ older }) => older !== undefined);
    const [first] = stale;
    if (first === undefined) return pass();
    const names = [...new Set(stale.map(({ write }) => `"${write.f}"`))].join(' and ');
    return fail(
      `${stale.length} of ${judged.length} responses to updates were stale: ${names} succeeded, and showed the older value`,
      [first.write, first.older!].flatMap((one) => linesOf(one)),
    );
  },
};

const kindOf = ({ write }: Update): string => `${write.f} ${write.completion?.exchange?.status}`;

/** Under a fault even a get-and-set may show its own value, when the server repeats its call. */
function usuallyShowOwn(updates: readonly Update[]): boolean {
  const calm = updates.filter(({ write }) => write.phase === 'baseline');
  return (
    calm.some(({ showsOwn }) => showsOwn) || updates.filter(({ showsOwn }) => showsOwn).length > updates.length / 2
  );
}

function updatesIn(writes: readonly Operation[]): readonly Update[] {
  return writes.flatMap((write, at) => {
    const earlier = writes.slice(0, at);
    const isUpdate =
      earlier.some(({ outcome }) => outcome === 'ok') && earlier.every(({ value }) => value !== write.value);
    const text = shownBy(write);
    if (!isUpdate || write.outcome !== 'ok' || text === undefined) return [];
    const shown = writes.filter(({ value }) => text.includes(String(value)));
    // A write that had not ended may have come later.
    const isStale = shown.every(({ completedAt }) => completedAt < write.invokedAt);
    return { write, showsOwn: shown.includes(write), older: isStale ? shown.at(-1) : undefined };
  });
}

/** A history without `shows` has only an excerpt, which tells nothing once it is cut or masked. */
function shownBy({ completion }: Operation): string | undefined {
  const { status, shows, response = '' } = Object(completion?.exchange);
  const text = String(shows ?? response).toLowerCase();
  return status === ACCEPTED || /…$|\*\*\*/.test(text) ? undefined : text;
}
