import { leavesOf } from '@qflow/systems';
import type { Attempt } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import type { TwoItems } from '../cases/subject.ts';
import type { Reply } from '../instruments/harness/entry.ts';
import { callsOf } from '../instruments/harness/reference.ts';
import { sendIntoTrap } from '../instruments/harness/trapped.ts';
import { brief, type Call, closingCallIn, commonTo, hasData } from '../instruments/trace/call.ts';
import { WAITS } from '../instruments/trace/waits.ts';
import { judgeSymptoms } from '../judge/judge.ts';
import type { Context } from './attempts/context.ts';
import type { AtCall, Kind, Outline } from './kind.ts';
import { Script } from './races/script.ts';

type Known = { twoItems: readonly (TwoItems & { readonly calls: readonly Call[] })[] };

/** A variable that two requests share may be set before any call and used after any, so the first two, the last and a closing commit are held. */
export const otherItem: Kind<AtCall<{ items: number }>, Known> = {
  name: 'other-item',
  noun: 'races with the read of another item',
  description:
    'Holds a request while another item is read, which finds a variable that requests share. `test` has no such case.',
  suites: ['races'],
  needs: ['concurrency'],
  async learn({ subject, plain, recorder }) {
    const twoItems = [];
    for (const items of subject.twoItems?.() ?? []) {
      const traces = items.name === subject.name ? [callsOf(plain), callsOf(plain)] : [];
      while (traces.length < 2) {
        const { held, readOther } = await items.fresh();
        await recorder.begin();
        await held();
        await recorder.rest(0);
        traces.push([...recorder.trace]);
        await readOther();
      }
      twoItems.push({ ...items, calls: commonTo(traces) });
    }
    return { twoItems };
  },
  plan: ({ twoItems }: Outline) =>
    twoItems.flatMap(({ name, calls }, items) => {
      const points = calls.filter((call) => hasData(call) && !call.isOfJob);
      return [...points, ...closingCallIn(calls)].map((point, place) => ({
        call: `(${name}) ${nameOfCall(point)}`,
        fault: 'with the read of another item',
        point,
        items,
        rank: 2,
        isEquivalent: place > 1 && place < points.length - 1,
      }));
    }),
  caseOf({ point, items: place }, context, { twoItems }) {
    const items = twoItems[place]!;
    return { requests: [items], attempt: context.verifier.checked(() => race(context, items, point), false) };
  },
};

async function race(context: Context, { name, subject, fresh }: TwoItems, point: Call): Promise<Attempt | null> {
  const { recorder, requester } = context;
  const { words, held, read, readOther } = await fresh();
  const { request, isTrapped } = await sendIntoTrap(context, point, 'hold', held);
  if (!isTrapped) return null;
  const script = new Script(context, words).request(0, request).calls(0);
  let early: Reply | undefined;
  const second = readOther().then((reply) => (early = reply));
  second.catch(() => undefined);
  await script.hold(
    0,
    () => early ?? recorder.quietMs > WAITS.hold.stalledMs,
    requester.timeoutMs,
    'the read of another item',
  );
  await script.request(1, second).calls(1).release(0);
  const raced = await Promise.all([request, second]);
  await (held === read ? recorder.rest(0) : requester.rest([raced[0]]));
  const steps = await script.calls(0).response(0, raced[0]).response(1, raced[1]).steps;
  // The verifier looks for the values of other items. This also covers items without one.
  const alone = [await read(), await readOther()] as const;
  const areServed = held === read && [...raced, ...alone].every(({ outcome }) => outcome === 'accepted');
  const swapped = areServed
    ? [...swappedIn(raced[0], alone[0], alone[1]), ...swappedIn(raced[1], alone[1], alone[0])]
    : [];
  // A clock or a count of views moves on.
  const again = swapped.length > 0 ? [await read(), await readOther()] : [];
  const isSteady = (path: string): boolean =>
    again.every((one, lane) => partsIn(one).get(path) === partsIn(alone[lane]!).get(path));
  return {
    event: `${name} was held after "${brief(point)}" while another item was read`,
    violations: judgeSymptoms(swapped.some(isSteady) && { rule: 'foreign-read', subject }),
    lanes: [`A: ${name}`, 'B: the read of another item'],
    steps,
  };
}

/** The whole body and each of its fields, as text. */
const partsIn = ({ body }: Reply): ReadonlyMap<string, string> =>
  new Map([['', body] as const, ...leavesOf({ body })].map(([path, value]) => [path, JSON.stringify(value)]));

/** The parts in which a response has the value of the other item. A first read may well differ from later ones in a flag or a zero. */
function swappedIn(raced: Reply, own: Reply, other: Reply): readonly string[] {
  const usual = partsIn(own);
  const foreign = partsIn(other);
  return [...partsIn(raced)].flatMap(([path, text]) =>
    text === foreign.get(path) &&
    text !== usual.get(path) &&
    (path === '' || !/^(true|false|null|0|""|\[\])$/.test(text))
      ? path
      : [],
  );
}
