import type { ExperimentResult, SeriesPart } from '@qflow/core';
import { type Markup, markup } from '../markup.ts';
import { duration } from '../quantities.ts';
import { heightOf, type Panel, panels } from './panel.ts';

const titles = { node: 'By node', operation: 'By operation' } as const;

/** The workload by node and by operation: who was slow, and what was refused. One click away. */
export const seriesParts = ({ series = [], seriesParts: all = [] }: ExperimentResult): readonly Markup[] =>
  (['node', 'operation'] as const).map((by) => {
    const parts = all.filter((part) => part.by === by);
    const [first, last] = [series[0], series.at(-1)];
    if (parts.length === 0 || first === undefined || last === undefined) return markup``;
    const times = series.map(({ atMs }) => atMs);
    const drawn = panels(
      parts.flatMap((part) => panelsOf(part, times)),
      [first.atMs, last.atMs + 1000],
      0,
    );
    return markup`<details><summary>${titles[by]} (${parts.length})</summary><svg width="100%" height="${heightOf(drawn.length)}" role="img" aria-label="${titles[by]}">${drawn}</svg></details>`;
  });

function panelsOf({ name, served, unserved, p99 }: SeriesPart, times: readonly number[]): readonly Panel[] {
  const pointsOf = (values: readonly (number | null)[]) => values.map((value, at) => ({ atMs: times[at] ?? 0, value }));
  return [
    {
      title: `${name}, each second`,
      bars: [
        { style: 'ok', name: 'served', values: pointsOf(served) },
        { style: 'failed', name: 'not served', values: pointsOf(unserved) },
      ],
      lines: [],
      top: String,
    },
    {
      title: `${name}, answered in`,
      bars: [],
      lines: [{ style: 'p99', name: '99th percentile', values: pointsOf(p99) }],
      top: duration,
    },
  ];
}
