import type { ExperimentResult } from '@qflow/core';
import { type Markup, markup } from '../markup.ts';
import { panelHeight, stacked } from './panel.ts';
import { scale } from './scale.ts';

const WIDTH = 200;
const FAULT_HEIGHT = 10;

/** The time line of a table row: the share of each second's requests that failed, below a bar for each fault. */
export function smallTimeline({ series = [], faults }: ExperimentResult): Markup {
  const [first, last] = [series[0], series.at(-1)];
  if (first === undefined || last === undefined) return markup`<span class="strip"></span>`;
  const x = scale([first.atMs, last.atMs + 1_000], [0, WIDTH]);
  const y = scale([0, 1], [panelHeight, FAULT_HEIGHT + 6]);
  const shares = series
    .filter(({ ok, fail, info }) => ok + fail + info > 0)
    .map(({ atMs, ok, fail, info }) => ({ atMs, value: (fail + info) / (ok + fail + info) }));
  const bars = [
    { style: 'failed', name: 'failed', values: shares },
    { style: 'ok', name: 'ok', values: shares.map(({ atMs, value }) => ({ atMs, value: 1 - value })) },
  ];
  const windows = faults.map(({ injectedAtMs, healedAtMs }) => {
    if (injectedAtMs === null) return '';
    const from = x(injectedAtMs);
    return `M${from} 0H${healedAtMs === null ? WIDTH : Math.max(from + 1, x(healedAtMs))}V${FAULT_HEIGHT}H${from}z`;
  });
  return markup`<svg class="strip" viewBox="0 0 ${WIDTH} ${panelHeight}" preserveAspectRatio="none" aria-hidden="true">${stacked(bars, x, y)}<path class="fault" d="${windows}"/></svg>`;
}
