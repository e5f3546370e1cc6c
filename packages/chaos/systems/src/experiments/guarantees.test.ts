import type { RunClock } from '@qflow/core';
import { expect, test } from 'vitest';
import { Aborted, type Operations, workloadsOf } from '../operations/operations.ts';
import { optimistically } from '../operations/optimistic.ts';
import { runInMemory as run } from '../testing/in-memory.ts';

type System = Operations<RunClock>;

/** Reads from a snapshot. Validating reads is serializable, validating writes is snapshot isolation. */
function database(validates: 'reads' | 'writes' | 'nothing', abortsAfterMs = Infinity): System {
  let data = new Map<string, string>();
  return {
    transaction(clock, body) {
      const snapshot = data;
      return optimistically(body, {
        read: async (key: string) => ({ text: snapshot.get(key) ?? null }),
        async commit(reads, writes) {
          await clock.sleep(1);
          if (clock.nowNs() > abortsAfterMs * 1e6) throw new Aborted();
          const keys = { reads: [...reads.keys()], writes: [...writes.keys()], nothing: [] }[validates];
          if (keys.some((key) => data.get(key) !== snapshot.get(key))) return false;
          data = new Map([...data, ...writes]);
          return true;
        },
      });
    },
  };
}

test.each([
  ['isolation', 'writes', undefined, /^fail: list-append: not serializable.*G2.*promises.isolation/],
  ['isolation', 'writes', 'snapshot-isolation', /^pass/],
  ['isolation', 'reads', 'serializable', /^pass/],
  ['rw-register', 'writes', 'serializable', /^fail: rw-register/],
  ['rw-register', 'reads', 'serializable', /^pass/],
  ['long-fork', 'writes', 'snapshot-isolation', /^pass/],
  ['bank', 'nothing', 'snapshot-isolation', /^fail: bank/],
  ['bank', 'writes', 'snapshot-isolation', /^pass/],
] as const)('%s on a database that validates %s and promises %s', async (name, validates, isolation, expected) => {
  expect(await run(name, database(validates), { isolation })).toMatch(expected);
});

test('replicas that lag behind each other show a long fork', async () => {
  const data = new Map<string, { text: string; replica: number }>();
  let turn = 0;
  const transaction: System['transaction'] = (_, body) => {
    const replica = Math.floor(turn++ / 2) % 2;
    return body({
      read: async (key) => (data.get(key)?.replica === replica ? data.get(key)!.text : null),
      write: async (key, text) => data.set(key, { text, replica }),
    });
  };
  expect(await run('long-fork', { transaction })).toMatch(/^fail: long-fork/);
});

test('without overlap a database with no isolation does not pass', async () => {
  expect(await run('isolation', database('nothing'), {}, { burst: 1 })).toMatch(
    /^inconclusive: list-append: only 0 of/,
  );
});

test('a database that ends up aborting everything does not pass', async () => {
  expect(await run('bank', database('reads', 3_500))).toMatch(/^inconclusive: bank: every write/);
});

function lockService(): System {
  const locks = new Map<string, { holder: string; untilNs: number }>();
  let token = 0n;
  return {
    async acquire(clock, key, { holder, leaseMs }) {
      if (clock.nowNs() < (locks.get(key)?.untilNs ?? 0)) return null;
      locks.set(key, { holder, untilNs: clock.nowNs() + leaseMs * 1e6 });
      return { token: String(++token) };
    },
    release: async (_, key, { holder }) => locks.get(key)?.holder === holder && locks.delete(key),
  };
}

test('a late holder fails a lock without fencing only', async () => {
  expect(await run('locks', lockService())).toMatch(/^fail: fencing: h\d+ still used.*promises.fencing/);
  expect(await run('locks', lockService(), { fencing: true })).toMatch(/^pass/);
});

/** The response to its 100th publish is lost. */
function broker(bug?: 'duplicates' | 'reorders' | 'loses'): System {
  const queue: string[] = [];
  const seen = new Set<string>();
  let calls = 0;
  return {
    async enqueue(_, _key, message) {
      calls += 1;
      if (bug === 'loses' && calls === 50) return;
      if (bug === 'duplicates' || !seen.has(message)) queue.push(message);
      seen.add(message);
      if (calls === 100) throw new Error('timeout');
    },
    dequeue: async () => (bug === 'reorders' ? queue.pop() : queue.shift()),
  };
}

test.each([
  ['retried-publish', 'duplicates', { delivery: 'exactly-once' }, /^fail.*twice, after its enqueue was retried/],
  ['retried-publish', 'duplicates', {}, /^pass/],
  ['retried-publish', undefined, { delivery: 'exactly-once', ordered: true }, /^pass/],
  ['queue', 'reorders', { ordered: true }, /^fail.*came out before/],
  ['queue', 'reorders', {}, /^pass/],
  ['queue-consumers', 'loses', {}, /^fail.*lost/],
  ['queue-consumers', undefined, { delivery: 'exactly-once' }, /^pass/],
] as const)('%s on a broker with the bug %s and the promises %j', async (name, bug, promises, expected) => {
  expect(await run(name, broker(bug), promises)).toMatch(expected);
});

function counter(isAtomic: boolean, lagMs = 0): System {
  let sum = 0;
  async function add(clock: RunClock, amount: number): Promise<number> {
    const before = sum;
    await clock.sleep(1 + lagMs);
    sum = (isAtomic ? sum : before) + amount;
    return sum;
  }
  return {
    increment: (clock, _, amount) => Promise.race([add(clock, amount), clock.sleep(2)]),
    count: async () => sum,
    generate: (clock) => add(clock, 1),
  };
}

test.each(['counter', 'unique-ids'])('%s finds a read and a write that are not atomic', async (name) => {
  expect(await run(name, counter(false))).toMatch(/^fail: (counter-bounds|unique-identifiers)/);
  expect(await run(name, counter(true))).toMatch(/^pass/);
});

test('an eventually consistent counter may lag, but not lose', async () => {
  expect(await run('counter', counter(true, 5_000))).toMatch(/^fail/);
  expect(await run('counter', counter(true, 5_000), { consistency: 'eventual' })).toMatch(/^pass/);
  expect(await run('counter', counter(false), { consistency: 'eventual' })).toMatch(/^fail/);
});

test('an operation that forgets its result is no defect of the system', async () => {
  const system = { generate: async () => undefined as never };
  expect(await run('unique-ids', system)).toMatch(/^inconclusive.*"generate" returned undefined/);
});

test.each([
  ['enque', 'did you mean "enqueue"'],
  ['acquire', 'add release'],
])('the operation %s alone is refused', (name, advice) => {
  expect(() => workloadsOf({ [name]: async () => null })).toThrow(advice);
});
