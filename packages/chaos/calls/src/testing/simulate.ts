import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { History, NodeEvent } from '@qflow/checkers';
import { type CaseFinding, type CaseRun, caseEvents, casesIn, valuesOfEvents } from '@qflow/core';
import { onTestFinished } from 'vitest';
import { runFaults } from '../faults/faults.ts';
import { Harness } from '../harness/harness.ts';
import { runRaces } from '../races/races.ts';
import { withFirstUse } from '../start/first-use.ts';
import { runStart } from '../start/start.ts';
import { runStartsTogether } from '../start/together.ts';
import { type Program, type Request, SimulatedApplication } from './simulated-application.ts';
import { runTrial } from './simulated-trial.ts';

const suites = { races: runRaces, calls: runFaults, start: runStart, together: runStartsTogether };
const afterTrial = { 'first-races': 'races', 'first-calls': 'calls' } as const;

export type Suite = keyof typeof suites | keyof typeof afterTrial;

async function runSuite(suite: Suite, harness: Harness, tested = 'spend'): Promise<void> {
  const operation = harness.application.operations.find(({ name }) => name === tested)!;
  if (suite !== 'first-races' && suite !== 'first-calls') return harness.use(() => suites[suite](harness, operation));
  await runTrial(harness);
  await withFirstUse(harness, operation, afterTrial[suite], suites[afterTrial[suite]]);
}

/** Runs a whole experiment on the operation `spend` of a program, without a server. */
export async function simulate(suite: Suite, program: Program, given: Partial<CaseRun> = {}) {
  const simulated = new SimulatedApplication(program);
  const { application, time, openStore } = simulated;
  const events: NodeEvent[] = [];
  const run = simulated.runWith({ nodeEvent: (event) => void events.push({ type: 'event', ...event } as NodeEvent) });
  const harness = new Harness({ ...run, ...given }, application, { openStore });
  const tookMs = await time.run(runSuite(suite, harness, program.tested).then(() => time.nowNs() / 1e6));
  const history = { events } as unknown as History;
  const findings = valuesOfEvents<CaseFinding>(history, caseEvents.finding);
  const cases = casesIn(history);
  const missed = cases.filter(({ outcome }) => outcome === 'not-reached').map(({ name }) => `not reached: ${name}`);
  const rules = [...new Set(findings.map(({ cause }) => cause.split(':')[0]!)), ...missed].sort();
  return { history, cases, findings, rules, tookMs };
}

/** Takes 60 cents in one statement, if the card has them. */
export const debit = ({ db, id }: Pick<Request, 'db' | 'id'>) =>
  db.update('cards', id, ({ cents }) => cents >= 60 && { cents: cents - 60 });

/** Takes 10 cents in one statement. */
export const charge = ({ db, id }: Pick<Request, 'db' | 'id'>) =>
  db.update('cards', id, ({ cents }) => ({ cents: cents - 10 }));

/** Repeats a call after any error. */
export const retried = <Result>(call: () => Promise<Result>): Promise<Result> => call().catch(call);

export function scratchFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'simulated-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}
