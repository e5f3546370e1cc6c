import { createReadStream } from 'node:fs';
import { verdictSchema } from '@qflow/core';
import { printResult } from '@qflow/report';
import { readResult } from '@qflow/runner/results';
import * as z from 'zod';
import { Refusal } from '../serve/refusal.ts';
import { selectExperiments } from '../serve/select.ts';
import type { Service } from '../serve/service.ts';
import { type Run, runSchema } from '../state/run.ts';
import { MAX_LISTENERS } from './events-route.ts';
import { type Call, type Route, route } from './route.ts';

const MAX_WAIT_SECONDS = 3_600;

const experimentResult = z.object({
  id: z.string(),
  verdict: verdictSchema,
  reason: z.string(),
  metrics: z.record(z.string(), z.number().nullable()),
});
const detailedRun = runSchema.extend({
  results: z.array(experimentResult).describe('Empty until the run has finished.'),
});
const waiting = {
  Prefer: `"wait=SECONDS" holds the response until the run has finished, at most ${MAX_WAIT_SECONDS} s.`,
};
const ofOneRun = { parameter: z.string(), refusals: { 404: 'There is no such run.' } };
const ofOneFile = { ...ofOneRun, refusals: { ...ofOneRun.refusals, 409: 'The run has no such file, or not yet.' } };

export function runRoutes(service: Service): readonly Route[] {
  const { archive, queue, setup } = service;
  const offered = setup.experiments.map(({ name }) => name);
  const names = [...new Set([...offered, ...offered.map((name) => name.split('/')[0]!)])];
  // `selectExperiments` checks the names, since it can suggest the nearest.
  const chosen = z.array(z.string().max(200).meta({ enum: names }), 'must be a list of names');

  function find(id: string): Run {
    const run = archive.find(id);
    if (run === undefined) throw new Refusal(404, 'there is no such run; GET /api/v1/runs lists them');
    return run;
  }

  async function detailed(run: Run, call: Call): Promise<z.infer<typeof detailedRun>> {
    await waitAsPreferred(service, run, call);
    const results = (run.status === 'finished' && archive.recordOf(run)?.experiments) || [];
    return {
      ...run,
      results: results.map(({ id, verdict, reason, figures }) => ({ id, verdict, reason, metrics: figures })),
    };
  }

  function pathOf(call: Call, name: 'report.html' | 'result.json'): string {
    const run = find(call.parameter);
    const path = archive.fileOf(run, name);
    if (path === null) throw new Refusal(409, `this run is ${run.status}, and has no ${name}`);
    return path;
  }

  /** A client gets today's form, whichever release has written the file. */
  function resultOf(call: Call): string {
    const result = readResult(pathOf(call, 'result.json'));
    if (result === undefined) throw new Refusal(409, 'the result.json of this run is damaged, or of a later version');
    return printResult(result);
  }

  return [
    route({
      id: 'startRun',
      method: 'POST',
      path: '/api/v1/runs',
      summary: 'Start a run, or queue it behind the running one',
      body: z.strictObject({ experiments: chosen.min(1, 'must name at least one experiment').max(200) }),
      headers: waiting,
      status: 202,
      json: detailedRun,
      refusals: { 409: 'Runs are halted.', 429: 'The queue is full.', 507: 'The audit log cannot be written.' },
      handle(call) {
        const run = queue.add(selectExperiments(offered, call.body.experiments), call.by);
        call.response.setHeader('location', `/api/v1/runs/${run.id}`);
        return detailed(run, call);
      },
    }),
    route({
      id: 'listRuns',
      method: 'GET',
      path: '/api/v1/runs',
      summary: 'List runs, newest first',
      query: z.strictObject({ limit: z.int().min(1).max(1_000).default(100), offset: z.int().min(0).default(0) }),
      json: z.object({ total: z.int(), runs: z.array(runSchema) }),
      handle({ query: { limit, offset } }) {
        const runs = archive.runs();
        return { total: runs.length, runs: runs.slice(offset, offset + limit) };
      },
    }),
    route({
      ...ofOneRun,
      id: 'getRun',
      method: 'GET',
      path: '/api/v1/runs/{id}',
      summary: 'Get the status and verdict of a run',
      headers: waiting,
      json: detailedRun,
      handle: (call) => detailed(find(call.parameter), call),
    }),
    route({
      ...ofOneRun,
      id: 'abortRun',
      method: 'POST',
      path: '/api/v1/runs/{id}/abort',
      summary: 'Stop a run and remove its faults; a finished run stays as it is',
      headers: waiting,
      json: detailedRun,
      handle(call) {
        const run = find(call.parameter);
        queue.abort(run, call.by);
        return detailed(run, call);
      },
    }),
    route({
      ...ofOneFile,
      id: 'getResult',
      method: 'GET',
      path: '/api/v1/runs/{id}/result',
      summary: 'Get the result.json of a run',
      json: z.looseObject({}),
      handle: resultOf,
    }),
    route({
      ...ofOneFile,
      id: 'getReport',
      method: 'GET',
      path: '/api/v1/runs/{id}/report',
      summary: 'Get the report.html of a run',
      text: 'text/html',
      handle: (call) => createReadStream(pathOf(call, 'report.html')),
    }),
  ];
}

/** `Prefer: wait=N` of RFC 7240, for tools that cannot poll. With too many waiting clients, the preference is ignored. */
async function waitAsPreferred({ events }: Service, run: Run, { request, response }: Call): Promise<void> {
  const seconds = Number(/\bwait *= *(\d+)/i.exec(String(request.headers.prefer))?.[1] ?? 0);
  if (seconds === 0 || run.status === 'finished' || events.listenerCount >= MAX_LISTENERS) return;
  await new Promise<void>((resolve) => {
    const timer = setTimeout(done, Math.min(seconds, MAX_WAIT_SECONDS) * 1_000);
    const unsubscribe = events.subscribe(() => run.status === 'finished' && done());
    response.once('close', done);
    function done(): void {
      clearTimeout(timer);
      unsubscribe();
      resolve();
    }
  });
}
