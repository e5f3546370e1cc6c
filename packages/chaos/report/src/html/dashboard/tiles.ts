import { type KeyMetric, keyMetrics, type Reading, readingText } from '../../analysis/key-metrics.ts';
import { areDefinedAlike, definitionIn } from '../../history/definitions.ts';
import { areComparable, type RunRecord } from '../../history/record.ts';
import { type Markup, markup } from '../../markup.ts';
import { scale } from '../scale.ts';

const RUNS_SHOWN = 20;
const unmeasured: Reading = { value: null, n: 0 };

/** The key metrics of a run. They pool its experiments, so their trend takes only runs of the same experiments. */
export function tiles(record: RunRecord, earlier: readonly RunRecord[]): Markup {
  const experiments = experimentsOf(record);
  const before = earlier.filter(
    (run) => run.id !== record.id && areComparable(run, record) && experimentsOf(run) === experiments,
  );
  return markup`<div class="tiles">${keyMetrics.map((metric) => tile(metric, record, before.slice(1 - RUNS_SHOWN)))}</div>`;
}

const experimentsOf = ({ experiments }: RunRecord): string =>
  experiments
    .filter(({ verdict }) => verdict !== 'not-runnable' && verdict !== 'aborted')
    .map(({ id }) => id)
    .sort()
    .join();

function tile(metric: KeyMetric, record: RunRecord, before: readonly RunRecord[]): Markup {
  const readingIn = ({ metrics }: RunRecord): Reading => metrics?.[metric.name] ?? unmeasured;
  const alike = before.filter((run) => areDefinedAlike(metric.name, run, record));
  const readings = [...alike, record].map(readingIn);
  const latest = readingIn(record);
  const text = readingText(metric, latest);
  if (text === null) return markup``;
  const isViolated = metric.unit === 'violation' && (latest.value ?? 0) > 0;
  const definition = metric.definition ?? definitionIn(record, metric.name) ?? '';
  const trend =
    alike.length === 0 && before.length > 0
      ? markup`<small>no trend: defined differently before</small>`
      : change(metric, readings.at(-2) ?? unmeasured, latest);
  return markup`<section class="card tile${isViolated ? ' fail' : ''}" title="${definition}"><h2>${metric.title}</h2>
<b>${text}</b><small>${metric.basis(latest)}</small>
<div class="trend">${trend}${sparkline(readings)}</div></section>\n`;
}

function change(metric: KeyMetric, previous: Reading, latest: Reading): Markup {
  const before = readingText(metric, previous);
  if (before === null) return markup`<small>no trend yet</small>`;
  if (before === readingText(metric, latest)) return markup`<small>unchanged</small>`;
  if (previous.value === null || latest.value === null) return markup`<small>was ${before}</small>`;
  const hasRisen = latest.value > previous.value;
  const direction = hasRisen === (metric.better === 'higher') ? 'better' : 'worse';
  return markup`<small><i class="${direction}" role="img" aria-label="${direction}">${hasRisen ? '▲' : '▼'}</i> from ${before}</small>`;
}

function sparkline(readings: readonly Reading[]): Markup {
  const values = readings.flatMap(({ value }) => value ?? []);
  if (values.length < 2 || readings.at(-1)?.value === null) return markup``;
  const x = scale([0, values.length - 1], [3, 69]);
  const y = scale([Math.min(...values), Math.max(...values)], [19, 3]);
  const path = values.map((value, run) => `${x(run)} ${y(value)}`).join('L');
  return markup`<svg width="72" height="22" role="img" aria-label="The last ${values.length} runs"><path class="line" d="M${path}"/><circle cx="69" cy="${y(values.at(-1) ?? 0)}" r="2.5"/></svg>`;
}
