import { verdictSchema } from '@qflow/core';
import type { RunRecord } from '@qflow/report';
import { Counter, Gauge, Registry } from 'prom-client';
import type { Service } from '../serve/service.ts';
import { type Route, route } from './route.ts';

/** A sample without a value is left out. */
type Sample = readonly [value: number | boolean | null | undefined, labels?: Readonly<Record<string, string>>];

type Family = Counter | Gauge;

export function metricsRoute(service: Service): Route {
  const ofExperiments = service.archive.derived(experimentMetrics);
  return route({
    id: 'getMetrics',
    method: 'GET',
    path: '/metrics',
    summary: 'Get metrics in the text format of Prometheus',
    text: 'text/plain; version=0.0.4',
    handle() {
      const registry = new Registry();
      for (const metric of [...serverMetrics(service), ...ofExperiments()]) registry.registerMetric(metric);
      return registry.metrics();
    },
  });
}

function serverMetrics({ store, queue, scheduler, setup }: Service): readonly Family[] {
  const count = (wanted: string) => store.unfinished.filter(({ status }) => status === wanted).length;
  const totals = verdictSchema.options.map((verdict): Sample => [store.totals.get(verdict) ?? 0, { verdict }]);
  const paused = setup.schedules.map(({ name }): Sample => [store.pauses.has(name), { schedule: name }]);
  const next = setup.schedules.map((one): Sample => [seconds(scheduler.nextOf(one)), { schedule: one.name }]);
  const skips = (count: 'total' | 'inARow') =>
    setup.schedules.map(({ name }): Sample => [scheduler.skipsOf(name)[count], { schedule: name }]);
  return [
    family('runs_total', 'Runs that the server has finished.', totals),
    family('runs_running', 'Runs in progress.', [[count('running')]]),
    family('runs_queued', 'Runs in the queue.', [[count('queued')]]),
    family('halted', '1 while the kill switch is on.', [[queue.halted() !== null]]),
    family('schedule_paused', '1 while the schedule is paused.', paused),
    family(
      'schedule_skips_total',
      'Times of the schedule that the server has skipped since its start.',
      skips('total'),
    ),
    family(
      'schedule_consecutive_skips',
      'Times that the server has skipped since the schedule last ran.',
      skips('inARow'),
    ),
    family('schedule_next_timestamp_seconds', 'The next time of the schedule.', next),
  ];
}

function experimentMetrics(records: readonly RunRecord[]): readonly Family[] {
  // A stopped or inconclusive run must not clear an alarm on the failure before it.
  const judged = records
    .flatMap(({ experiments, startedAt }) => experiments.map((one) => ({ ...one, startedAt })))
    .filter(({ verdict }) => verdict === 'pass' || verdict === 'fail');
  const latest = [...new Map(judged.map((one) => [one.id, one])).values()];
  const each = (name: string, help: string, value: (one: (typeof latest)[number]) => Sample[0]) =>
    family(
      `experiment_${name}`,
      `${help}, in its latest pass or failure.`,
      latest.map((one) => [value(one), { experiment: one.id }]),
    );
  return [
    each('passed', '1 if the experiment passed', ({ verdict }) => verdict === 'pass'),
    each('timestamp_seconds', 'The start of the run', ({ startedAt }) => seconds(Date.parse(startedAt))),
    each('mttr_seconds', 'Mean time to recovery', ({ figures }) => seconds(figures.mttr ?? null)),
    each('availability_ratio', 'Availability', ({ figures }) => figures.availability),
  ];
}

const seconds = (ms: number | null): number | null => (ms === null ? null : ms / 1_000);

function family(suffix: string, help: string, samples: readonly Sample[]): Family {
  const name = `qflow_chaos_${suffix}`;
  const Kind = name.endsWith('_total') ? Counter : Gauge;
  const metric = new Kind({ name, help, labelNames: ['verdict', 'schedule', 'experiment'], registers: [] });
  for (const [value = null, labels = {}] of samples) if (value !== null) metric.inc(labels, Number(value));
  return metric;
}
