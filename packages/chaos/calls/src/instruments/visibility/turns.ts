import { areEqual, isRead } from '../effects/compare.ts';
import type { Line } from '../effects/masks.ts';
import type { Scenario } from '../harness/entry.ts';
import type { Reference } from '../harness/reference.ts';
import { traceIn } from '../harness/reference.ts';
import type { Sampling } from '../harness/sampler.ts';
import type { Call } from '../trace/call.ts';
import { WAITS } from '../trace/waits.ts';
import type { Unseen } from './unseen.ts';

type Undecoded = Extract<Unseen, { cause: 'undecoded' }>;

const SAMPLES = 4;

/** Lets cases aim at the turns of a link that is not decoded, if they repeat. Resolves with the reason why a pass would mean nothing. */
export async function admitTurns(context: Sampling, scenario: Scenario, link: Undecoded): Promise<readonly Unseen[]> {
  if (scenario.origin.isRewound) return [{ ...link, untestedReason: 'not-rewound' }];
  const { withTurns } = context.recorder.filter;
  const { nodes } = context.application.services.find(({ name }) => name === link.service)!;
  const countIn = (calls: readonly Pick<Call, 'to'>[]): number => calls.filter(({ to }) => nodes.includes(to)).length;
  for (const node of nodes) withTurns.add(node);
  // A ping or a new connection may fall into one try by chance.
  const plain = (await steadyRuns(context, scenario, countIn)) ?? (await steadyRuns(context, scenario, countIn));
  if (plain === undefined) {
    for (const node of nodes) withTurns.delete(node);
    return [{ ...link, untestedReason: 'unsteady' }];
  }
  context.log.leaveOut(
    `the data of ${link.service}`,
    `it was not read, and its calls are only turns of bytes, since ${link.why}`,
  );
  const [entry] = scenario.entries;
  if (entry.kind === 'operation' && entry.storesNothing) return [];
  if (countIn(await callsOfReads(context, scenario)) === 0 || !(await showsEffect(context, plain, 2, isRead)))
    return [{ ...link, untestedReason: 'not-shown' }];
  // It may be the database, so a cache beside it gets the usual excuses.
  context.stores.hasDatabase = true;
  return [];
}

/** Only its number names a turn. So each request needs equally many, and none may come or stay open while no request runs. */
async function steadyRuns(
  { recorder, sampler }: Sampling,
  scenario: Scenario,
  countIn: (calls: readonly Pick<Call, 'to'>[]) => number,
): Promise<Reference | undefined> {
  await recorder.begin();
  await recorder.listen('idle', WAITS.idle.ms);
  if (countIn([...recorder.trace, ...recorder.reading.open]) > 0) return undefined;
  // A pool may have closed its connection in that time, and a login takes turns.
  await sampler.reference(scenario, [0], 1);
  const plain = await sampler.reference(scenario, [0], SAMPLES);
  const counts = new Set(plain.samples.map((sample) => countIn(traceIn(sample))));
  return counts.size === 1 && !counts.has(0) ? plain : undefined;
}

async function callsOfReads({ recorder, sampler }: Sampling, scenario: Scenario): Promise<readonly Call[]> {
  const execution = await sampler.begin(scenario);
  await execution.complete(0, true);
  await recorder.begin();
  await execution.observe();
  return [...recorder.trace];
}

/** Whether the lines that count differ from those of so many runs without the entry. */
export async function showsEffect({ sampler }: Sampling, plain: Reference, times: number, counts = (_: Line) => true) {
  const none = await sampler.reference(plain.scenario, [], times);
  const before = sampler.effectOf(none).filter(counts);
  const after = sampler.effectOf(plain).filter(counts);
  return after.length > before.length || !areEqual(before, after);
}
