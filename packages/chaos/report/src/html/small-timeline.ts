import type { ExperimentResult } from '@qflow/core';
import { type Markup, markup } from '../markup.ts';
import { panelHeight, stacked } from './panel.ts';
import { scale } from './scale.ts';

const WIDTH = 200;
const FAULT_HEIGHT = 10;

/** The time line of a table row: the requests of each second by their outcome, below a bar for each fault. */
export function smallTimeline({ series = [], faults }: ExperimentResult): Markup {
  const [first, last] = [series[0], series.at(-1)];
  if (first === undefined || last === undefined) return markup`<span class="strip"></span>`;
  const x = scale([first.atMs, last.atMs + 1_000], [0, WIDTH]);
  const busiest = series.reduce((most, { ok, fail, info }) => Math.max(most, ok + fail + info), 0);
  const y = scale([0, busiest], [panelHeight, FAULT_HEIGHT + 6]);
  const bars = [
    { style: 'ok', name: 'served', values: series.map(({ atMs, ok }) => ({ atMs, value: ok })) },
    {
      style: 'failed',
      name: 'not served',
      values: series.map(({ atMs, fail, info }) => ({ atMs, value: fail + info })),
    },
  ];
  const windows = faults.map(({ injectedAtMs, healedAtMs }) => {
    if (injectedAtMs === null) return '';
    const from = x(injectedAtMs);
    return `M${from} 0H${healedAtMs === null ? WIDTH : Math.max(from + 1, x(healedAtMs))}V${FAULT_HEIGHT}H${from}z`;
  });
  return markup`<svg class="strip" viewBox="0 0 ${WIDTH} ${panelHeight}" preserveAspectRatio="none" aria-hidden="true">${stacked(bars, x, y)}<path class="fault" d="${windows}"/></svg>`;
}
