import { areEqual, isRead } from '../effects/compare.ts';
import { recordedIn, type Scenario } from '../harness/execution.ts';
import type { Harness, Reference } from '../harness/harness.ts';
import type { Point } from '../trace/point.ts';
import type { Unseen } from './unseen.ts';

type Undecoded = Extract<Unseen, { cause: 'undecoded' }>;

/** At least one period of most pollers. */
const IDLE_MS = 1_100;
const SAMPLES = 4;

/** Lets cases aim at the turns of a link that is not decoded, if they repeat. Resolves with the reason why a pass would mean nothing. */
export async function admitTurns(harness: Harness, scenario: Scenario, link: Undecoded): Promise<readonly Unseen[]> {
  if (recordedIn(scenario) !== undefined) return [{ ...link, obstacle: 'not-rewound' }];
  const { withTurns } = harness.recorder.filter;
  const { nodes } = harness.application.services.find(({ name }) => name === link.service)!;
  const countIn = (calls: readonly Pick<Point, 'to'>[]): number => calls.filter(({ to }) => nodes.includes(to)).length;
  for (const node of nodes) withTurns.add(node);
  // A ping or a new connection may fall into one try by chance.
  const plain = (await steadyRuns(harness, scenario, countIn)) ?? (await steadyRuns(harness, scenario, countIn));
  if (plain === undefined) {
    for (const node of nodes) withTurns.delete(node);
    return [{ ...link, obstacle: 'unsteady' }];
  }
  harness.leaveOut(
    `the data of ${link.service}`,
    `it was not read, and its calls are only turns of bytes, since ${link.why}`,
  );
  if (scenario.requests[0]!.operation.storesNothing) return [];
  if (countIn(await callsOfReads(harness, scenario)) === 0 || !(await changesReads(harness, plain)))
    return [{ ...link, obstacle: 'not-shown' }];
  // It may be the database, so a cache beside it gets the usual excuses.
  harness.stores.hasDatabase = true;
  return [];
}

/** Only its number names a turn. So each request needs equally many, and none may come or stay open while no request runs. */
async function steadyRuns(
  harness: Harness,
  scenario: Scenario,
  countIn: (calls: readonly Pick<Point, 'to'>[]) => number,
): Promise<Reference | undefined> {
  const { recorder } = harness;
  await recorder.begin();
  await recorder.until(() => false, IDLE_MS);
  if (countIn([...recorder.trace, ...recorder.reading.open]) > 0) return undefined;
  // A pool may have closed its connection in that time, and a login takes turns.
  await harness.reference(scenario, [0], 1);
  const plain = await harness.reference(scenario, [0], SAMPLES);
  const counts = new Set(plain.samples.map(({ traces }) => countIn(traces[0]!)));
  return counts.size === 1 && !counts.has(0) ? plain : undefined;
}

async function callsOfReads(harness: Harness, scenario: Scenario): Promise<readonly Point[]> {
  const execution = await harness.begin(scenario);
  await execution.send(0);
  await execution.rest([0], true);
  await harness.recorder.begin();
  await execution.observe();
  return [...harness.recorder.trace];
}

export async function changesReads(harness: Harness, plain: Reference): Promise<boolean> {
  const none = await harness.reference(plain.scenario, [], 2);
  const readsOf = ({ samples }: Reference) => harness.linesOf(samples[0]!.facts).filter(isRead);
  return readsOf(plain).length > readsOf(none).length || !areEqual(readsOf(none), readsOf(plain));
}
