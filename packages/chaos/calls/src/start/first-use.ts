import { canSend, type ItemOperation, openSession } from '@qflow/systems';
import type { Case } from '../cases/case.ts';
import { NoSuchCase, runCases } from '../cases/run-cases.ts';
import { Verifier } from '../cases/verifier.ts';
import { type Fact, nameOfFact } from '../effects/facts.ts';
import type { Scenario } from '../harness/execution.ts';
import type { Harness, Reference } from '../harness/harness.ts';
import { ancestorsOf, NotServed } from '../harness/requester.ts';
import { brief, hasData, isSame, type Point } from '../trace/point.ts';
import { mostTelling, SLOW_START_MS, WHOLE_START } from './choice.ts';
import { type FirstUse, faultsOfFirstUse, racesOfFirstUse } from './first-use-cases.ts';
import { readsCatalogue, resultOf, type Signs, tablesWithOddRow, watchTrial } from './signs.ts';
import { QUIET_MS } from './stages.ts';
import { FIELDS_OF_ATTEMPT } from './start.ts';

type Suite = 'races' | 'calls';

/** Runs the usual cases of an operation, and then those of its first use. These come last, since each replaces the deployment. */
export function withFirstUse(
  harness: Harness,
  operation: ItemOperation,
  suite: Suite,
  runUsual: (harness: Harness, operation: ItemOperation) => Promise<void>,
): Promise<void> {
  const { selection } = harness.run;
  const findSigns = watchTrial(harness, operation);
  return harness.use(async () => {
    const signs = await findSigns();
    const isUnknown = await runUsual(harness, operation).then(
      () => false,
      (thrown) => thrown instanceof NoSuchCase || Promise.reject(thrown),
    );
    if (selection === 'none' || (typeof selection === 'object' && !isUnknown)) return;
    await runCases(harness, await plan(harness, operation, suite, signs));
  }, harness.learnt.isSilent(operation.name));
}

async function plan(harness: Harness, operation: ItemOperation, suite: Suite, signs: Signs): Promise<readonly Case[]> {
  const { calls, tables } = signs;
  if (calls.length === 0 && (tables.length === 0 || suite === 'calls')) return [];
  const subject = `the first use of ${operation.name}`;
  const call = calls.find(({ kind }) => kind === 'write') ?? calls[0];
  const leaveOut = (why: string): readonly Case[] => {
    harness.leaveOut(`${subject} (${call === undefined ? `its row in ${tables[0]}` : `"${brief(call)}"`})`, why);
    return [];
  };
  const obstacle = obstacleTo(harness, signs);
  if (obstacle !== undefined) return leaveOut(obstacle);
  if (!harness.hasTimeToPlan(subject)) return [];

  const startsMs: number[] = [];
  async function deploy(): Promise<void> {
    const beganMs = harness.recorder.nowMs;
    await harness.startAnew();
    await harness.recorder.rest(QUIET_MS);
    await openSession(harness.run.cluster);
    startsMs.push(harness.recorder.nowMs - beganMs);
  }
  try {
    harness.run.onCase(`${subject}, on fresh deployments`, 0, 0);
    const uses = await firstUsesOf(harness, operation, signs, deploy);
    if (uses.length === 0) return leaveOut('a fresh deployment did not show it again');
    // Many frameworks load settings once, and the references of a race alone take several starts.
    const onlyLoads =
      tables.length === 0 &&
      uses.every(({ differing }) => differing.every(({ kind, isEmpty }) => kind === 'read' && !isEmpty));
    if (suite === 'races' && onlyLoads && Math.min(...startsMs) > SLOW_START_MS && harness.run.selection === undefined)
      return leaveOut(`it only loads data, and ${WHOLE_START}`);
    const cases: Case[] = [];
    for (const use of uses) cases.push(...(await (suite === 'races' ? racesOfFirstUse : faultsOfFirstUse)(use)));
    return mostTelling(harness, cases, subject, Math.min(...startsMs));
  } catch (thrown) {
    if (!(thrown instanceof NotServed)) throw thrown;
    return leaveOut(`on a fresh deployment and ${thrown.message}`);
  }
}

function obstacleTo({ application, run }: Harness, { calls, tables }: Signs): string | undefined {
  const external = application.services.find((service) => service.external);
  const needs = 'each case needs a fresh deployment';
  if (external !== undefined) return `${needs}, and the run has not started ${external.name}`;
  if (run.cluster.firstStart === undefined) return `${needs}, which this environment cannot make`;
  if (application.requests.restarts === false) return `${needs}, and the file says "restarts: false"`;
  if (run.selection === 'all' || typeof run.selection === 'object') return undefined;
  if (run.selection === 'quick') return `${needs}, which --quick has no time for`;
  const isOfDriver = tables.length === 0 && calls.every(readsCatalogue);
  return isOfDriver ? `it only reads the store's catalogue, and ${WHOLE_START}` : undefined;
}

/** Compares the write on a fresh deployment with later ones, and its read too where the write does not explain every sign. */
async function firstUsesOf(
  harness: Harness,
  operation: ItemOperation,
  signs: Signs,
  deploy: () => Promise<void>,
): Promise<readonly FirstUse[]> {
  // References on fresh deployments all have the same ids, and a rollback skips some.
  harness.masks.hideFields(FIELDS_OF_ATTEMPT);
  const prefix = ancestorsOf(harness.application, operation);
  async function compare(scenario: Scenario) {
    const fresh = await harness.reference({ ...scenario, deploy }, [0], 1);
    const usual = await harness.reference(scenario, [0], 2);
    const trace = fresh.samples[0]!.traces[0]!.filter((call) => hasData(call) && !call.isPoll);
    const later = usual.samples.flatMap(({ traces }) => traces[0]!);
    const differing = trace.filter(
      (call) => !later.some((one) => isSame(one, call) && resultOf(one) === resultOf(call)),
    );
    return { fresh, usual, trace, differing };
  }

  const write = await compare({ prefix, requests: [{ operation }] });
  const { use } = write.fresh.samples[0]!.replies[0]!;
  const tables = signs.tables.length === 0 ? [] : await tablesWithOddRow(harness, operation, use);
  const shared = { harness, verifier: await Verifier.after(harness, write.usual), write: write.fresh };
  const ofEachProcess = await factsOfEachProcess(harness, write.usual, write.differing);
  const uses: FirstUse[] = [{ ...shared, ...write, tables, ofEachProcess }];

  const unexplained = signs.calls.filter(
    (call) => !readsCatalogue(call) && !write.trace.some(({ shape }) => shape === call.shape),
  );
  if (unexplained.length > 0 && canSend(use, 'read')) {
    const read = await compare({
      prefix: [...prefix, operation],
      requests: [{ operation, isRead: true, key: 'existing' }],
    });
    const ofRead = await factsOfEachProcess(harness, read.usual, read.differing);
    uses.push({ ...shared, ...read, tables: [], ofEachProcess: ofRead });
  }
  return uses.filter((one) => one.differing.length + one.tables.length > 0);
}

async function factsOfEachProcess(
  harness: Harness,
  usual: Reference,
  differing: readonly Point[],
): Promise<readonly Fact[]> {
  if (!differing.some(({ isDurable }) => isDurable)) return [];
  await harness.processes.restartAll();
  const { samples } = await harness.reference(usual.scenario, [0], 1);
  const known = usual.samples[0]!.facts.map(nameOfFact);
  return samples[0]!.facts.filter((fact) => fact.store !== undefined && !known.includes(nameOfFact(fact)));
}
