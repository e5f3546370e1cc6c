import { isDeepStrictEqual } from 'node:util';
import { canSend, type ItemOperation, type Reply, useOf } from '@qflow/systems';
import type { Attempt, Case } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { actorOf } from '../cases/request.ts';
import type { Verifier } from '../cases/verifier.ts';
import type { Harness } from '../harness/harness.ts';
import { ancestorsOf } from '../harness/requester.ts';
import { sendIntoTrap } from '../harness/trapped.ts';
import type { Words } from '../harness/words.ts';
import { brief, commonTo, hasData, type Point } from '../trace/point.ts';
import { STALLED_MS } from './interleave.ts';
import { Script } from './script.ts';

type Send = () => Promise<Reply>;

/** A request, and the read of another item. Both go to one server, since they can only meet in its memory. */
export interface TwoItems {
  readonly name: string;
  fresh(): Promise<{ readonly words: Words; readonly held: Send; readonly read: Send; readonly readOther: Send }>;
}

/** The read of an operation, and its write. */
export function twoItemsOf({ application, requester }: Harness, operation: ItemOperation): readonly TwoItems[] {
  if (operation.read === undefined || operation.effect !== 'stored' || requester.precedesJob(operation)) return [];
  const chain = [...ancestorsOf(application, operation), operation];
  const fresh = (isRead: boolean) => async () => {
    const words = requester.newWords();
    const other = (await requester.prepare(chain, words, [])).at(-1)!;
    let own = (await requester.prepare(isRead ? chain : chain.slice(0, -1), words)).at(-1);
    const read = () => requester.send(canSend(own!, 'read') ? own! : other, 'read');
    async function write(): Promise<Reply> {
      const key = words.key('A');
      const reply = await requester.send(useOf(operation, key, words.value(key, 'A'), own));
      own = reply.use;
      return reply;
    }
    return { words, read, held: isRead ? read : write, readOther: () => requester.send(other, 'read') };
  };
  const ofRead = { name: `the read of ${operation.name}`, fresh: fresh(true) };
  return [...(operation.subject === operation.name ? [ofRead] : []), { name: operation.name, fresh: fresh(false) }];
}

/** A variable that two requests share may be set before any call and used after any, so the first two and the last are held. */
export async function racesWithOtherItem(
  harness: Harness,
  verifier: Verifier,
  items: TwoItems,
  known?: readonly Point[],
): Promise<readonly Case[]> {
  const { recorder } = harness;
  const traces = known === undefined ? [] : [known, known];
  while (traces.length < 2) {
    const { held, readOther } = await items.fresh();
    await recorder.begin();
    await held();
    await recorder.rest(0);
    traces.push([...recorder.trace]);
    await readOther();
  }
  const calls = commonTo(traces).filter((call) => hasData(call) && !call.isOfJob);
  return calls.map((point, place) => ({
    call: `(${items.name}) ${nameOfCall(point)}`,
    fault: 'with the read of another item',
    point,
    rank: 2,
    isEquivalent: place > 1 && place < calls.length - 1,
    requests: [actorOf(items.name, calls)],
    attempt: verifier.checked(() => race(harness, items, point), false),
    relearn: async () => undefined,
  }));
}

async function race(harness: Harness, { name, fresh }: TwoItems, point: Point): Promise<Attempt | null> {
  const { recorder, requester } = harness;
  const { words, held, read, readOther } = await fresh();
  const { request, isTrapped } = await sendIntoTrap(harness, point, 'hold', held);
  if (!isTrapped) return null;
  const script = new Script(harness, words).request(0, request).calls(0);
  let early: Reply | undefined;
  const second = readOther().then((reply) => (early = reply));
  second.catch(() => undefined);
  await script.hold(0, () => early ?? recorder.quietMs > STALLED_MS, requester.timeoutMs, 'the read of another item');
  await script.request(1, second).calls(1).release(0);
  const raced = await Promise.all([request, second]);
  await (held === read ? recorder.rest(0) : requester.rest([raced[0]]));
  const steps = await script.calls(0).response(0, raced[0]).response(1, raced[1]).steps;
  // The verifier looks for the values of other items. This also covers items without one.
  const alone = [await read(), await readOther()];
  const isSwapped = (lane: number): boolean =>
    isDeepStrictEqual(raced[lane]!.body, alone[1 - lane]!.body) &&
    !isDeepStrictEqual(raced[lane]!.body, alone[lane]!.body);
  const isWrong =
    held === read && [...raced, ...alone].every(({ kind }) => kind === 'accepted') && [0, 1].some(isSwapped);
  return {
    event: `${name} was held after "${brief(point)}" while another item was read`,
    alarms:
      isWrong && isDeepStrictEqual((await read()).body, alone[0]!.body)
        ? [{ rule: 'foreign-read', subject: raced[1].use.operation.subject }]
        : [],
    lanes: [`A: ${name}`, 'B: the read of another item'],
    steps,
  };
}
