import { type Schedule, scheduleSchema } from '@qflow/runner/schedules';
import { version } from '@qflow/runner/terminal';
import * as z from 'zod';
import { Refusal } from '../serve/refusal.ts';
import type { Service } from '../serve/service.ts';
import { type Route, route } from './route.ts';

const since = z.object({ at: z.string(), by: z.string(), reason: z.string() }).nullable();
const statusSchema = z.object({
  version: z.string(),
  target: z.string(),
  environment: z.string(),
  halted: since,
  running: z.string().nullable(),
  queued: z.array(z.string()),
});
const scheduleState = z.object({ ...scheduleSchema.shape, paused: since, nextAt: z.string().nullable() });
const withReason = z.strictObject({ reason: z.string().max(500).default('no reason given') });

export const controlRoutes = (service: Service): readonly Route[] => [
  ...serverRoutes(service),
  ...scheduleRoutes(service),
];

function serverRoutes({ setup, store, queue }: Service): readonly Route[] {
  const fixed = { version: version(), target: setup.target, environment: setup.environment };
  function status(): z.infer<typeof statusSchema> {
    const halted = queue.halted() && since.parse(store.halt);
    const ids = (wanted: string) => store.unfinished.flatMap(({ id, status }) => (status === wanted ? [id] : []));
    return { ...fixed, halted, running: ids('running')[0] ?? null, queued: ids('queued') };
  }

  return [
    route({
      id: 'getStatus',
      method: 'GET',
      path: '/api/v1/status',
      summary: 'Get the current run, the queue and the kill switch',
      json: statusSchema,
      handle: status,
    }),
    route({
      id: 'listExperiments',
      method: 'GET',
      path: '/api/v1/experiments',
      summary: 'List the experiments that a request may choose',
      json: z.object({ experiments: z.array(z.object({ name: z.string(), question: z.string() })) }),
      handle: () => ({ experiments: setup.experiments }),
    }),
    route({
      id: 'abortAll',
      method: 'POST',
      path: '/api/v1/abort',
      summary: 'Stop the current run and empty the queue',
      json: statusSchema,
      handle({ by }) {
        queue.abortAll(by);
        return status();
      },
    }),
    route({
      id: 'halt',
      method: 'POST',
      path: '/api/v1/halt',
      summary: 'Stop all runs with the state directory of this server, and block new ones',
      body: withReason,
      json: statusSchema,
      handle: ({ body, by }) => queue.halt(body.reason, by).then(status),
    }),
    route({
      id: 'resume',
      method: 'POST',
      path: '/api/v1/resume',
      summary: 'Allow runs again after a halt, unless root has halted the machine',
      json: statusSchema,
      handle: ({ by }) => queue.resume(by).then(status),
    }),
  ];
}

function scheduleRoutes({ setup, store, scheduler }: Service): readonly Route[] {
  function stateOf(schedule: Schedule): z.infer<typeof scheduleState> {
    const nextMs = scheduler.nextOf(schedule);
    const paused = since.parse(store.pauses.get(schedule.name) ?? null);
    return { ...schedule, paused, nextAt: nextMs === null ? null : new Date(nextMs).toISOString() };
  }
  function change(name: string, apply: (schedule: Schedule) => void) {
    const schedule = setup.schedules.find((one) => one.name === name);
    if (schedule === undefined) throw new Refusal(404, 'there is no such schedule; GET /api/v1/schedules lists them');
    apply(schedule);
    return stateOf(schedule);
  }
  const ofOneSchedule = {
    method: 'POST',
    parameter: z.string().meta({ examples: setup.schedules.map(({ name }) => name) }),
    json: scheduleState,
    refusals: { 404: 'There is no such schedule.', 507: 'The audit log cannot be written.' },
  } as const;

  return [
    route({
      id: 'listSchedules',
      method: 'GET',
      path: '/api/v1/schedules',
      summary: 'List the schedules with their next times',
      json: z.object({ schedules: z.array(scheduleState) }),
      handle: () => ({ schedules: setup.schedules.map(stateOf) }),
    }),
    route({
      ...ofOneSchedule,
      id: 'pauseSchedule',
      path: '/api/v1/schedules/{name}/pause',
      summary: 'Pause a schedule; a run that it has started continues',
      body: withReason,
      handle: ({ parameter, body, by }) => change(parameter, (one) => scheduler.pause(one, body.reason, by)),
    }),
    route({
      ...ofOneSchedule,
      id: 'resumeSchedule',
      path: '/api/v1/schedules/{name}/resume',
      summary: 'Resume a paused schedule',
      handle: ({ parameter, by }) => change(parameter, (one) => scheduler.resume(one, by)),
    }),
  ];
}
