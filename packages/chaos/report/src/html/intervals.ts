import type { ExperimentResult } from '@qflow/core';
import { type Markup, markup } from '../markup.ts';
import { duration, measured } from '../quantities.ts';

type Interval = NonNullable<ExperimentResult['outages']>[number];

/** One lane of the timeline with the intervals that the metrics and the checks have measured. */
export interface IntervalLane {
  readonly name: 'outage' | 'recovery';
  readonly meaning: string;
  readonly intervals: readonly Interval[];
}

/** Only the lanes that have an interval. Results up to 0.7.0 have none. */
export function intervalLanesOf({ outages = [], recoveries = [] }: ExperimentResult): readonly IntervalLane[] {
  const lanes: readonly IntervalLane[] = [
    { name: 'outage', meaning: 'outage', intervals: outages },
    { name: 'recovery', meaning: 'recovery after the removal of a fault', intervals: recoveries },
  ];
  return lanes.filter(({ intervals }) => intervals.length > 0);
}

/** The length of the longest, with `>` if one of them had not ended. */
function lengthOf(intervals: readonly Interval[]): string {
  const ms = Math.max(...intervals.map(({ fromMs, toMs }) => toMs - fromMs));
  return measured({ unit: 'ms', value: intervals.every(({ isOver }) => isOver) ? ms : null, atLeast: ms });
}

export function intervalBands(
  { name, intervals }: IntervalLane,
  y: number,
  height: number,
  x: (atMs: number) => number,
): readonly Markup[] {
  return intervals.map((interval) => {
    const { fromMs, toMs, isOver } = interval;
    const width = Math.max(0.3, Math.round((x(toMs) - x(fromMs)) * 10) / 10);
    return markup`<g class="interval ${name}${isOver ? '' : ' open'}"><title>${name} from ${duration(fromMs)}: ${lengthOf([interval])}</title><rect x="${x(fromMs)}%" y="${y}" width="${width}%" height="${height}"/></g>`;
  });
}

export function intervalLegend(lanes: readonly IntervalLane[]): Markup {
  if (lanes.length === 0) return markup``;
  const keys = lanes.map(
    ({ name, meaning, intervals }) => markup`<span class="${name}">${meaning}, longest ${lengthOf(intervals)}</span> `,
  );
  const hasOpen = lanes.some(({ intervals }) => intervals.some(({ isOver }) => !isOver));
  return markup`<p class="keys">${keys}${hasOpen ? markup`<span class="open">dashed: it had not ended</span>` : ''}</p>`;
}
