import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { History, NodeEvent } from '@qflow/checkers';
import { type CaseFinding, type CaseRun, caseEvents, casesIn, valuesOfEvents } from '@qflow/core';
import { onTestFinished } from 'vitest';
import { type Instruments, instrumentsOf } from '../instruments/harness/instruments.ts';
import { testOperation } from '../sources/operations/operations.ts';
import { testStart } from '../sources/start.ts';
import { type Program, type Request, SimulatedApplication } from './simulated-application.ts';
import { runTrial } from './simulated-trial.ts';

/** `first-…` begins with a trial, which shows first uses. */
export type Suite = 'races' | 'calls' | 'first-races' | 'first-calls' | 'start' | 'together';

async function runSuite(suite: Suite, instruments: Instruments, tested = 'spend'): Promise<void> {
  if (suite === 'start' || suite === 'together') return testStart(instruments, suite === 'start' ? 'calls' : 'races');
  if (suite.startsWith('first-')) await runTrial(instruments);
  await testOperation(instruments, tested, suite.endsWith('races') ? 'races' : 'calls');
}

/** Runs a whole experiment on the operation `spend` of a program, without a server. */
export async function simulate(
  suite: Suite | ((instruments: Instruments) => Promise<unknown>),
  program: Program,
  given: Partial<CaseRun> = {},
) {
  const simulated = new SimulatedApplication(program);
  const { application, time, openStore } = simulated;
  const events: NodeEvent[] = [];
  const run = simulated.runWith({ nodeEvent: (event) => void events.push({ type: 'event', ...event } as NodeEvent) });
  const instruments = instrumentsOf({ ...run, ...given }, application, openStore);
  const work = typeof suite === 'string' ? runSuite(suite, instruments, program.tested) : suite(instruments);
  const tookMs = await time.run(work.then(() => time.nowNs() / 1e6));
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
