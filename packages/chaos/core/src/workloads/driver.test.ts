import { historyFrom, isOperation, type OperationEvent } from '@qflow/checkers';
import { createRandom } from '@qflow/simulation';
import { virtualClock } from '@qflow/testkit';
import { expect, test } from 'vitest';
import type { Client, Outcome, PlannedOperation } from '../cluster/client.ts';
import type { Cluster, RunClock } from '../cluster/cluster.ts';
import { recordHistory } from '../history/record.ts';
import { type Load, startLoad } from './driver.ts';
import { LogicalProcesses, type LogicalProcessesOptions } from './logical-processes.ts';
import { register } from './register.ts';
import type { Workload } from './workload.ts';

/** Drives fifty operations a second for a while against `apply`. */
async function drive(
  forMs: number,
  apply: (operation: PlannedOperation, clock: RunClock) => Promise<Outcome>,
  { mostOpen, ...options }: LogicalProcessesOptions & { readonly mostOpen?: number } = {},
  workload: Workload = register({ ratePerSecond: 50 }),
  meanwhile: (load: Load, clock: RunClock) => Promise<void> = async () => undefined,
) {
  const clock = virtualClock();
  const history = recordHistory();
  history.startClock(clock);
  let clients = 0;
  let closed = 0;
  const cluster = {
    clock,
    nodes: [
      { name: 'n1', index: 0 },
      { name: 'n2', index: 1 },
    ],
    client(): Client {
      clients += 1;
      return {
        apply: (operation) => apply(operation, clock),
        close() {
          closed += 1;
        },
      };
    },
  } as unknown as Cluster;

  const processes = new LogicalProcesses(cluster, history, options);
  const load = startLoad(workload, processes, clock, createRandom(1), mostOpen);
  await Promise.all([clock.sleep(forMs), meanwhile(load, clock)]);
  await load.stop();
  processes.rest();
  const closedByRest = closed;
  processes.close();

  const { events } = history.frozen();
  return { load, operations: events.filter(isOperation), events, clients, closed, closedByRest };
}

const ok = async ({ value }: PlannedOperation): Promise<Outcome> => ({ type: 'ok', value });
const invoked = (operations: readonly OperationEvent[]) => operations.filter(({ type }) => type === 'invoke');

test('operations fall due at a fixed rate, however slow the answers are', async () => {
  const slow = async (operation: PlannedOperation, clock: RunClock) => {
    await clock.sleep(700);
    return ok(operation);
  };

  const { operations } = await drive(1_000, slow);

  expect(invoked(operations).map(({ due }) => due! / 1e6)).toEqual(
    Array.from({ length: 50 }, (_, place) => place * 20),
  );
});

test.for([
  { keys: 3, read: 1e-9, readsEachTime: ['r1', 'r2', 'r3'] },
  { keys: 3, read: 0, readsEachTime: [] },
  { keys: 17, read: 1e-9, readsEachTime: [] },
])('of $keys keys with a share $read of reads, it reads $readsEachTime before it writes them again', async (given) => {
  const writes = register({ keys: given.keys, mix: { read: given.read, write: 1, cas: 0 } });
  const healingsMs = [990, 1_990];

  const { operations } = await drive(3_000, ok, {}, writes, async (load, clock) => {
    for (const atMs of healingsMs) {
      await clock.sleep(atMs - clock.nowNs() / 1e6);
      load.readBeforeWriting();
    }
  });

  for (const atMs of healingsMs) {
    const after = invoked(operations).filter(({ due }) => due! / 1e6 > atMs);
    const firstOfEach = after.filter((one) => one === after.find(({ key }) => key === one.key));
    const read = firstOfEach.filter(({ f }) => f === 'read').map(({ key }) => key);
    expect(read.toSorted()).toEqual(given.readsEachTime);
  }
  expect(invoked(operations).filter(({ f }) => f === 'read')).toHaveLength(2 * given.readsEachTime.length);
});

test('a volley comes beside the rate, at one node if it says so, and is not counted', async () => {
  const heels = [
    { afterMs: 0, isAtSameNode: true },
    { afterMs: 3, isAtSameNode: false },
  ];
  const begin = () => (sequence: number) => ({
    f: 'read',
    value: null,
    ...(heels[sequence] && { heels: heels[sequence] }),
  });

  const { operations, load } = await drive(30, ok, {}, { ...register({ ratePerSecond: 50 }), begin });

  expect(invoked(operations).map(({ due, node }) => `${due! / 1e6} ${node}`)).toEqual([
    '0 n1',
    '0 n1',
    '3 n2',
    '20 n1',
  ]);
  expect(load.tally.between(0, 1_000).due).toBe(2);
});

test('every node is asked in turn', async () => {
  const { operations } = await drive(200, ok);

  expect(invoked(operations).map(({ node }) => node)).toEqual(
    Array.from({ length: 10 }, (_, place) => `n${1 + (place % 2)}`),
  );
});

test('a client with an unknown outcome is closed, and its number never used again', async () => {
  const unknown = async (): Promise<Outcome> => ({ type: 'info', error: 'no answer in time' });

  const { operations, clients, closed } = await drive(200, unknown);

  const numbers = invoked(operations).map(({ process }) => process);
  expect(new Set(numbers).size).toBe(10);
  expect(closed).toBe(clients);
});

test('where nodes answer alone, another client of the same node takes the place of a retired one', async () => {
  const asked = async (replacesRetired: boolean) => {
    let asks = 0;
    const firstUnknown = async (operation: PlannedOperation): Promise<Outcome> => {
      asks += 1;
      return asks === 1 ? { type: 'info', error: 'no answer in time' } : ok(operation);
    };
    return invoked((await drive(120, firstUnknown, { replacesRetired })).operations).map(({ node }) => node);
  };

  expect(await asked(false)).toEqual(['n1', 'n2', 'n2', 'n2', 'n2', 'n2']);
  expect(await asked(true)).toEqual(['n1', 'n2', 'n1', 'n2', 'n1', 'n2']);
});

test('a client that throws leaves the outcome unknown', async () => {
  const { operations } = await drive(100, () => Promise.reject(new Error('socket hang up')));

  expect(operations.filter(({ type }) => type === 'info')).toHaveLength(5);
});

test('what falls due while too much is open is shed: it failed, and was not served', async () => {
  const never = async (operation: PlannedOperation, clock: RunClock) => {
    await clock.sleep(5_000);
    return ok(operation);
  };

  const { operations, load } = await drive(400, never, { mostOpen: 4 });

  expect(operations.filter(({ error }) => error?.startsWith('shed'))).toHaveLength(16);
  expect(load.tally.between(0, 400)).toEqual({ due: 20, served: 4 });
});

test('the history that it leaves is in order', async () => {
  let turn = 0;
  const outcomes: Outcome[] = [
    { type: 'ok', value: null },
    { type: 'fail', error: 'mismatch' },
    { type: 'info', error: '?' },
  ];
  const { events } = await drive(
    1_000,
    async (_, clock) => {
      await clock.sleep((turn * 37) % 90);
      return outcomes[turn++ % 3]!;
    },
    5,
  );

  expect(() => historyFrom(events)).not.toThrow();
});

test('an expectation that did not hold counts as served, a refusal does not', async () => {
  const mismatch = await drive(200, async () => ({ type: 'fail', error: 'mismatch' }));
  const refusal = await drive(200, async () => ({ type: 'fail', error: 'refused' }));

  expect(mismatch.load.tally.share(0, 200)).toBe(1);
  expect(refusal.load.tally.share(0, 200)).toBe(0);
});

test('after a burst one client stays at each node', async () => {
  const slow = async (operation: PlannedOperation, clock: RunClock) => {
    await clock.sleep(500);
    return ok(operation);
  };

  expect(await drive(200, slow)).toMatchObject({ clients: 10, closedByRest: 8 });
});

test('a client that cannot be made has surely asked nothing', async () => {
  const history = recordHistory();
  history.startClock(virtualClock());
  const client = (): never => {
    throw new Error('no address');
  };
  const processes = new LogicalProcesses(
    { nodes: [{ name: 'n1', index: 0 }], clock: virtualClock(), client } as unknown as Cluster,
    history,
  );

  expect(await processes.apply({ f: 'write', value: 1 }, 100)).toMatchObject({ type: 'fail', error: 'no address' });
});
