import { createHash } from 'node:crypto';
import type { ChaosTestResults, ExperimentResult, MeasuredMetric } from '@qflow/core';
import { resilienceScore } from '../analysis/score.ts';
import { detailsOf } from '../details.ts';
import { storyOf } from '../story/story.ts';

/** A run as OpenTelemetry has it: the bodies of two requests of OTLP over HTTP, in its JSON encoding. */
export interface Telemetry {
  readonly traces: object;
  readonly metrics: object;
}

type Attributes = Readonly<Record<string, string | number | boolean>>;

/** `resource` are attributes of whoever ran it, such as `service.name`. */
export function telemetryOf(result: ChaosTestResults, resource: Attributes): Telemetry {
  const scope = { name: 'qflow-chaos', version: result.version };
  const described = { attributes: encoded(resource) };
  return {
    traces: { resourceSpans: [{ resource: described, scopeSpans: [{ scope, spans: spansOf(result) }] }] },
    metrics: { resourceMetrics: [{ resource: described, scopeMetrics: [{ scope, metrics: metricsOf(result) }] }] },
  };
}

interface Span {
  readonly name: string;
  readonly id: string;
  readonly parent?: string;
  readonly fromMs: number;
  readonly toMs: number;
  readonly attributes?: Attributes;
  readonly isOk?: boolean;
  readonly message?: string;
}

/** A span for the run, in it one for each experiment, and in these the phases and the faults. */
function spansOf(result: ChaosTestResults): readonly object[] {
  const { run } = result;
  const digest = (text: string, length: number): string =>
    createHash('sha256').update(`${run.id} ${text}`).digest('hex').slice(0, length);
  const traceId = digest('trace', 32);
  const experiments = detailsOf(result)
    .filter(({ verdict }) => verdict !== 'not-runnable')
    .flatMap((detail) => experimentSpans(detail, digest('run', 16), (text) => digest(`${detail.id} ${text}`, 16)));

  const startMs = Date.parse(run.startedAt);
  // Virtual time goes faster than the run: the whole ends when its last part does.
  const endMs = experiments.reduce((latest, { toMs }) => Math.max(latest, toMs), startMs + run.durationMs);
  const whole: Span = {
    name: 'chaos run',
    id: digest('run', 16),
    fromMs: startMs,
    toMs: endMs,
    isOk: result.summary.failed + result.summary.aborted === 0,
    attributes: {
      'chaos.run.id': run.id,
      'chaos.environment': run.environment,
      'chaos.target': run.target.name,
      'chaos.seed': run.seed,
    },
  };
  return [whole, ...experiments].map(({ name, id, parent, fromMs, toMs, attributes = {}, isOk, message }) => ({
    traceId,
    spanId: id,
    ...(parent === undefined ? {} : { parentSpanId: parent }),
    name,
    kind: 1,
    startTimeUnixNano: nanoseconds(fromMs),
    endTimeUnixNano: nanoseconds(toMs),
    attributes: encoded(attributes),
    status: isOk === undefined ? {} : { code: isOk ? 1 : 2, ...(message === undefined ? {} : { message }) },
  }));
}

function experimentSpans(detail: ExperimentResult, parent: string, idOf: (text: string) => string): readonly Span[] {
  const { id, verdict, startedAt, durationMs, phases, faults, seed, attempts } = detail;
  const fromMs = Date.parse(startedAt);
  const own = idOf('experiment');
  const hasBroken = verdict === 'fail' || verdict === 'aborted';
  const atMs = (sinceStartMs: number): number => fromMs + sinceStartMs - Math.min(0, phases[0]?.startedAtMs ?? 0);
  return [
    {
      name: id,
      id: own,
      parent,
      fromMs,
      toMs: atMs(durationMs),
      attributes: {
        'chaos.verdict': verdict,
        'chaos.seed': seed,
        'chaos.nodes': detail.clusterSize,
        ...(attempts && { 'chaos.attempt': attempts.length, 'chaos.environment': attempts.at(-1)!.environment }),
      },
      // What stays open is neither.
      ...(verdict === 'pass' || hasBroken ? { isOk: !hasBroken } : {}),
      ...(hasBroken ? { message: storyOf(detail).seen } : {}),
    },
    ...phases.map(({ phase, startedAtMs, endedAtMs }) => ({
      name: `phase ${phase}`,
      id: idOf(`phase ${phase}`),
      parent: own,
      fromMs: atMs(startedAtMs),
      toMs: atMs(endedAtMs),
    })),
    ...faults.flatMap(({ fault, description, nodes, injectedAtMs, healedAtMs, proof }, at) =>
      injectedAtMs === null
        ? []
        : [
            {
              name: `fault ${fault}`,
              id: idOf(`fault ${at}`),
              parent: own,
              fromMs: atMs(injectedAtMs),
              toMs: atMs(healedAtMs ?? durationMs),
              attributes: {
                'chaos.fault': description,
                'chaos.fault.nodes': nodes.join(' '),
                'chaos.fault.proved': proof.proved,
              },
            },
          ],
    ),
  ];
}

/** Our units as OpenTelemetry writes them, by the Unified Code for Units of Measure. */
const codes: Readonly<Record<string, string>> = { share: '1', ratio: '1', 'operations/s': '{operation}/s' };

/** Gauges: one for each figure, with a point for each experiment that has it. */
function metricsOf(result: ChaosTestResults): readonly object[] {
  const { run, summary } = result;
  const at = nanoseconds(Date.parse(run.startedAt) + run.durationMs);
  const common = { 'chaos.environment': run.environment, 'chaos.target': run.target.name };
  const gauge = (
    name: string,
    unit: string,
    description: string,
    points: readonly (readonly [number, Attributes])[],
  ) => ({
    name,
    unit,
    description,
    gauge: {
      dataPoints: points.map(([value, attributes]) => ({
        timeUnixNano: at,
        asDouble: value,
        attributes: encoded({ ...common, ...attributes }),
      })),
    },
  });

  const figures = new Map<string, { metric: MeasuredMetric; points: [number, Attributes][] }>();
  for (const { id, metrics } of detailsOf(result)) {
    for (const [name, metric] of Object.entries(metrics)) {
      if (metric.value === null) continue;
      const known = figures.get(name) ?? { metric, points: [] };
      figures.set(name, known);
      known.points.push([metric.value, { 'chaos.experiment': id }]);
    }
  }
  const counts = {
    pass: summary.passed,
    fail: summary.failed,
    aborted: summary.aborted,
    inconclusive: summary.inconclusive,
  };
  const score = resilienceScore(result);
  return [
    gauge(
      'chaos.experiments',
      '{experiment}',
      'Experiments by their verdict.',
      Object.entries(counts).map(([verdict, count]) => [count, { 'chaos.verdict': verdict }]),
    ),
    ...(score.value === null ? [] : [gauge('chaos.resilience', '1', score.definition, [[score.value, {}]])]),
    ...[...figures].map(([name, { metric, points }]) =>
      gauge(`chaos.${name}`, codes[metric.unit] ?? metric.unit, metric.definition, points),
    ),
  ];
}

/** Beyond what a number holds exactly, so as text. */
const nanoseconds = (sinceEpochMs: number): string => String(BigInt(Math.round(sinceEpochMs * 1_000)) * 1_000n);

const encoded = (attributes: Attributes): readonly object[] =>
  Object.entries(attributes).map(([key, value]) => ({ key, value: valueOfType(value) }));

function valueOfType(value: string | number | boolean): object {
  if (typeof value === 'string') return { stringValue: value };
  return typeof value === 'boolean' ? { boolValue: value } : { doubleValue: value };
}
