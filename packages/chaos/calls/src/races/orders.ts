import { isWrittenBy } from '../effects/roles.ts';
import { LETTERS } from '../harness/execution.ts';
import { callsOf, type Harness, type Reference, type Sample } from '../harness/harness.ts';
import type { Point } from '../trace/point.ts';
import type { Expected, Order } from './oracle.ts';
import type { Pair } from './pairs.ts';

/** The ways in which a pair may end, from runs without a race. */
export interface Orders {
  /** The calls of each request when it runs first. */
  readonly calls: readonly (readonly Point[])[];
  /** The same when it runs second. */
  readonly callsAsSecond: readonly (readonly Point[])[];
  expected(): Expected;
  relearn(): Promise<void>;
  recheck(): Promise<void>;
}

const nameOf = (order: readonly number[]): string =>
  order.length === 0
    ? 'neither request'
    : order.map((index) => LETTERS[index]).join(', then ') + (order.length === 1 ? ' alone' : '');

/** @throws NotServed */
export async function learnOrders(harness: Harness, pair: Pair): Promise<Orders> {
  const { follows, isRead } = pair.requests[1]!;
  const serial = follows
    ? [[0, 1]]
    : [
        [0, 1],
        [1, 0],
      ];
  const partial = follows ? [[0]] : isRead ? [[]] : [[0], [1], []];
  const references: Reference[] = [];
  for (const order of [...serial, ...partial])
    references.push(await harness.reference(pair, order, order.length === 2 ? 2 : 1));
  const calls = [callsOf(references[0]!, 0), callsOf(references[serial.length - 1]!, 1)];

  const isOfWorker = ({ from }: Point): boolean => harness.processes.workers.some(({ name }) => name === from);
  const deferred: (Sample & Pick<Order, 'name' | 'order'>)[] = [];
  for (const order of !isRead && calls.flat().some(isOfWorker) ? serial : [])
    deferred.push({ ...(await withJobsLast(harness, pair, order)), order, name: `${nameOf(order)}, then their jobs` });

  const [ofFirst, ofSecond] = calls.map((own) => [...new Set(own.flatMap(({ writes }) => writes))].sort()) as [
    string[],
    string[],
  ];
  const unpaused = calls.flat().filter((call) => call.isOfJob && !isOfWorker(call));
  return {
    calls,
    callsAsSecond: [callsOf(references[serial.length - 1]!, 0), callsOf(references[0]!, 1)],
    expected: () => ({
      requests: pair.requests.map((one) =>
        one.isRead ? 'read' : one.operation.write.method === 'DELETE' ? 'delete' : 'write',
      ),
      graderFor: (grounds) => harness.graderFor(grounds),
      endings: [
        ...references.flatMap(({ order, samples }) =>
          samples.map((sample) => ({ ...sample, order, name: nameOf(order) })),
        ),
        ...deferred,
      ].map(({ name, order, facts, responses, replies }) => ({
        name,
        order,
        replies,
        responses: harness.linesOf(responses),
        lines: harness.linesOf(facts),
      })),
      contested:
        ofFirst.filter((table) => ofSecond.includes(table)).join(', ') || [...ofFirst, ...ofSecond].sort().join(', '),
      isOfUnpausedJob: ({ fact }) => unpaused.some((call) => isWrittenBy(fact, call)),
    }),
    recheck: () => harness.extend(references[0]!, 1),
    async relearn() {
      for (const reference of references) await harness.extend(reference, 2);
    },
  };
}

/** A job may run after both requests. Two jobs may then race by chance, so this run teaches no masks. */
async function withJobsLast(harness: Harness, pair: Pair, order: readonly number[]): Promise<Sample> {
  const execution = await harness.begin(pair);
  await harness.processes.withWorkersPaused(async () => {
    for (const index of order) await execution.send(index);
  });
  harness.recorder.touch();
  await execution.rest();
  return { facts: await execution.observe(), responses: execution.responses(), replies: execution.replies, traces: [] };
}
