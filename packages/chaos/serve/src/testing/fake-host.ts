import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ChaosVerdict } from '@qflow/core';
import { fileLever } from '@qflow/host';
import type { RunRecord } from '@qflow/report';
import { type Schedule, scheduleSchema } from '@qflow/runner/schedules';
import { onTestFinished } from 'vitest';
import type { Host } from '../serve/context.ts';
import type { Job, JobEnd, RunJob } from '../serve/jobs.ts';
import { openService } from '../serve/service.ts';
import type { Setup } from '../serve/setup.ts';

const names = ['a/one', 'a/two', 'b/three'];

export const eachMinute = (name: string, more: object = {}): Schedule => ({
  ...scheduleSchema.parse({ name, cron: '* * * * *', ...more }),
  experiments: names,
});

/** A real results folder, and a machine whose runs end when the test says so. Each `open` is a restart after a kill. */
export function fakeHost(given: Partial<Setup> = {}) {
  const results = mkdtempSync(join(tmpdir(), 'serve-'));
  onTestFinished(() => rmSync(results, { recursive: true }));
  const runs: (RunJob & { isAborted: boolean; end(end: JobEnd): void })[] = [];
  const alerts: Job[] = [];
  const leftovers: string[] = [];
  const warnings: string[] = [];

  const host: Host = {
    killSwitch: fileLever(results),
    recover: async (id) => !leftovers.includes(id),
    runsWithLeftovers: () => leftovers,
    warn: (line) => warnings.push(line),
    startJob(job) {
      if (job.kind !== 'run') {
        alerts.push(job);
        return { ended: Promise.resolve({ exitCode: 0, error: '' }), abort: () => undefined };
      }
      const ended = new Promise<JobEnd>((end) => runs.push({ ...job, isAborted: false, end }));
      const run = runs.at(-1)!;
      return { ended, abort: () => Object.assign(run, { isAborted: true }) };
    },
  };
  const setup: Setup = {
    ...{ target: 'notes', environment: 'processes', out: results, schedules: [], retention: {}, warnings: [] },
    experiments: names.map((name) => ({ name, question: '?' })),
    alerts: [{ command: ['notify'] }],
    ...given,
  };

  function writeResult(id: string, verdict: ChaosVerdict, exitCode: number, changes: Partial<RunRecord> = {}): void {
    const record: RunRecord = {
      ...{
        format: 'qflow-chaos-record',
        formatVersion: 1,
        version: '0',
        environment: 'processes',
        seed: 1,
        settings: {},
      },
      ...{ id, exitCode, startedAt: new Date().toISOString(), durationMs: 1 },
      target: { name: 'notes', version: '1', digest: null },
      experiments: [{ id: 'a/one', verdict, reason: '<b>why</b>', seed: 1, figures: { mttr: 1_500 } }],
      ...changes,
    };
    for (const folder of ['history', 'a/one']) mkdirSync(join(results, id, folder), { recursive: true });
    writeFileSync(join(results, id, 'history', `${id}.json`), JSON.stringify(record));
    writeFileSync(join(results, id, 'report.html'), `report of ${id}`);
  }

  return {
    ...{ results, host, runs, alerts, leftovers, warnings, writeResult },
    open: () =>
      openService({ config: 'chaos.yaml', setup, host, results, isOwner: () => true, onEntry: () => undefined }),
    /** Ends the latest run; with null, it leaves no result. */
    async finish(verdict: ChaosVerdict | null, exitCode: number) {
      const run = runs.at(-1)!;
      if (verdict !== null) writeResult(run.id, verdict, exitCode);
      run.end({ exitCode, error: 'the system does not serve' });
      await nextTurn();
    },
  };
}
