import { expect, test } from 'vitest';
import type { History, Json } from '../history/history.ts';
import { type Operation, operations } from '../history/operations.ts';
import { isLinearizableByForce, registerOracle } from '../testing/brute-force.ts';
import { linearizableHistory, registerScript, type Script, withLies } from '../testing/object-histories.ts';
import { randomOf } from '../testing/random.ts';
import { historyOf } from '../testing/shorthand.ts';
import { linearizable } from './linearizable.ts';
import { callsOf, type Model } from './models/model.ts';
import { register } from './models/register.ts';

const did = (process: number, what: string) => [`${process} invoke ${what}`, `${process} ok ${what}`];
const read = (process: number, value: Json) => [`${process} invoke read`, `${process} ok read ${value}`];

function failureOf(history: History) {
  const verdict = linearizable().check(history);
  if (verdict.verdict !== 'fail') throw new Error(`the verdict is ${verdict.verdict}`);
  return { reason: verdict.reason, events: verdict.evidence.map(({ index }) => index) };
}

test.each([
  ['unique values', did(0, 'write 9')],
  ['repeated values, which need the search', did(0, 'write 1')],
])('names the stale read and the write that it missed, and puts both first: %s', (_, before) => {
  const history = historyOf(...before, ...did(0, 'write 1'), ...did(1, 'write 2'), ...read(2, 1));

  expect(failureOf(history)).toEqual({
    reason:
      '"read 1" by process 2 (events 6–7) is stale: before it began, "write 2" by process 1 (events 4–5) had replaced 1',
    events: [6, 7, 4, 5, 2, 3],
  });
});

test('names the nodes, and the key', () => {
  const { events, ...rest } = historyOf(...did(0, 'write x=1'), '1 invoke read x=', '1 ok read x=null');
  const atNodes = events.map((event, at) => ({ ...event, node: at < 2 ? 'n1' : 'n3' }));

  expect(failureOf({ ...rest, events: atNodes }).reason).toBe(
    'key "x": "read null" by process 1 at n3 (events 2–3) is stale: before it began, "write 1" by process 0 at n1 (events 0–1) had replaced null',
  );
});

test('names a write that timed out, with the read that shows it', () => {
  const history = historyOf(...did(0, 'write 1'), '1 invoke write 2', '1 info write 2', ...read(2, 2), ...read(3, 1));

  expect(failureOf(history).reason).toBe(
    '"read 1" by process 3 (events 6–7) is stale: before it began, "write 2" by process 1 (events 2–3) had replaced 1, as "read 2" by process 2 (events 4–5) shows',
  );
});

test('names a compare-and-set that built on a replaced value', () => {
  const history = historyOf(...did(0, 'write 6'), ...did(1, 'write 0'), ...did(2, 'cas [6,5]'));

  expect(failureOf(history).reason).toBe(
    '"cas 6 → 5" by process 2 (events 4–5) is stale: before it began, "write 0" by process 1 (events 2–3) had replaced 6',
  );
});

test('blames no read where two reads only disagree, and names the operations that force both orders', () => {
  const writes = ['0 invoke write 1', '1 invoke write 2', '0 ok write 1', '1 ok write 2'];
  const history = historyOf(...writes, '2 invoke read', '3 invoke read', '2 ok read 1', '3 ok read 2');

  expect(failureOf(history).reason).toBe(
    'no order of the operations explains them: ' +
      '1 came before 2, since "write 1" by process 0 (events 0–2) ended before "read 2" by process 3 (events 5–7) began; ' +
      'yet 2 came before 1, since "write 2" by process 1 (events 1–3) ended before "read 1" by process 2 (events 4–6) began',
  );
});

const foundBy = ({ f, value, result }: Operation) => (f === 'cas' ? (value as Json[])[0] : result);
const leftBy = ({ f, value }: Operation) => (f === 'cas' ? (value as Json[])[1] : f === 'write' ? value : undefined);

/** Whether `missed` has taken effect, and the read's value is gone since, in every valid order of the others up to the read. */
function isWitness(others: readonly Operation[], wrong: Operation, missed: Operation): boolean {
  const value = foundBy(wrong);
  function holds(left: readonly Operation[], state: Json, isReplaced: boolean): boolean {
    const mayBeNext = (one: Operation) => [...left, wrong].every(({ completedAt }) => completedAt >= one.invokedAt);
    if (mayBeNext(wrong) && !isReplaced) return false;
    return left.filter(mayBeNext).every((next) => {
      const after = registerOracle(state, next.f, next.value, next.result);
      const rest = left.filter((one) => one !== next);
      return after === undefined || holds(rest, after, after !== value && (isReplaced || next === missed));
    });
  }
  return holds(others, null, false);
}

/** A read that began after a write of another value, which began after every possible source of the read had ended. */
const hasPlainPair = (all: readonly Operation[]): boolean =>
  all.some(
    (wrong) =>
      wrong.outcome === 'ok' &&
      wrong.f !== 'write' &&
      all.some(
        (write) =>
          write.completedAt < wrong.invokedAt &&
          ![undefined, foundBy(wrong)].includes(leftBy(write)) &&
          all.every(
            (source) =>
              leftBy(source) !== foundBy(wrong) ||
              source.invokedAt > wrong.completedAt ||
              source.completedAt < write.invokedAt,
          ),
      ),
  );

/** Unique values, with compare-and-sets that often expect a recent one. */
const chains: Script<Json> = {
  ...registerScript(3),
  ask(random, number) {
    const kind = random.below(4);
    if (kind < 2) return { f: 'read', value: null };
    return kind === 2 ? { f: 'write', value: number + 1 } : { f: 'cas', value: [number - random.below(3), number + 1] };
  },
};

test.each([
  ['unique values', registerScript(3, { unique: true })],
  ['repeated values and compare-and-set', registerScript(3, { cas: true })],
  ['chains of compare-and-set', chains],
])('the named pair is a witness in every order, and no plain pair goes unnamed: %s', (_, script) => {
  const model = register() as Model;
  let pairs = 0;
  for (let seed = 1; seed <= 1_500; seed++) {
    const random = randomOf(seed);
    const sound = linearizableHistory(script, { operations: 9, clients: 3, crashRate: 0.15 }, random);
    const history = withLies(sound, 2, random);
    const { kept, calls } = callsOf(model, operations(history));
    const witness = model.blame!(kept, calls);
    if (witness === undefined) {
      expect(hasPlainPair(kept), `seed ${seed}`).toBe(false);
      continue;
    }
    expect(isLinearizableByForce(history, null, registerOracle), `seed ${seed}`).toBe(false);
    const [wrong, missed] = witness.operations as [Operation, Operation];
    expect(failureOf(history).events[0], `seed ${seed}`).toBe(wrong.invocation.index);
    const hasSource = (one: Operation) => leftBy(one) === foundBy(wrong) && one.invokedAt < wrong.completedAt;
    if (foundBy(wrong) !== null && !kept.some(hasSource)) continue;
    const others = kept.filter((one) => one !== wrong && (one.f !== 'read' || witness.operations.includes(one)));
    expect(isWitness(others, wrong, missed), `seed ${seed}`).toBe(true);
    pairs++;
  }
  expect(pairs).toBeGreaterThan(50);
});
