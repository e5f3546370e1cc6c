import type { ExperimentResult, FaultRecord, SeriesBucket } from '@qflow/core';
import { type Markup, markup } from '../markup.ts';
import { duration } from '../quantities.ts';
import { stateOf } from '../story/harm.ts';
import { termFor } from '../terms.ts';
import { intervalBands, intervalLanesOf, intervalLegend } from './intervals.ts';
import { heightOf, type Panel, panels } from './panel.ts';
import { scale, ticks } from './scale.ts';

const laneHeight = 20;
const lanesTop = 24;
/** Of the width, about how much a character takes on the narrowest screen. */
const characterShare = 1.9;

interface Lane {
  readonly name: string;
  readonly faults: readonly FaultRecord[];
}

/**
 * What happened when, on one time axis: the phases, the state of each node that was harmed, the outages and recoveries, and what the clients saw of it.
 * Places are shares of the width and texts keep their size, so that it is read on a phone as on a wide screen.
 */
export function timeline(detail: ExperimentResult): Markup {
  const series = detail.series ?? [];
  const domain = domainOf(detail, series);
  if (domain === null) return markup``;

  const x = scale(domain, [0, 100]);
  const lanes = lanesOf(detail.faults.filter(({ injectedAtMs }) => injectedAtMs !== null));
  const intervals = intervalLanesOf(detail);
  const topOf = (lane: number): number => lanesTop + lane * laneHeight;
  const plotsTop = topOf(lanes.length + intervals.length) + 4;
  const plots = series.length === 0 ? [] : panels(panelsOf(series), domain, plotsTop);
  const bottom = plotsTop + heightOf(plots.length);
  const windows = lanes.flatMap(({ faults }) => faults);

  return markup`<svg class="timeline" width="100%" height="${bottom + 20}" role="img" aria-label="Time line of ${detail.id}">
${detail.phases.map((phase, at) => phaseBand(phase, at, x))}
${lanes.map(({ name, faults }, at) => laneOf(name, topOf(at), (top) => faults.map((fault) => stateBand(fault, top, x))))}${intervals.map((lane, at) => laneOf(lane.name, topOf(lanes.length + at), (top) => intervalBands(lane, top + 2, laneHeight - 4, x)))}
${plots}
${plots.length === 0 ? '' : [...new Set(windows)].map((fault) => markup`<rect class="window" x="${x(fault.injectedAtMs ?? 0)}%" y="${plotsTop}" width="${widthOf(fault, x)}%" height="${bottom - plotsTop}"/>\n`)}
${ticks(domain, 4).map((at) => markup`<text class="tick" x="${x(at)}%" y="${bottom + 16}" text-anchor="${x(at) < 5 ? 'start' : x(at) > 95 ? 'end' : 'middle'}">${duration(at)}</text>\n`)}
</svg>${intervalLegend(intervals)}`;
}

function domainOf({ phases }: ExperimentResult, series: readonly SeriesBucket[]): readonly [number, number] | null {
  const starts = [...phases.map((phase) => phase.startedAtMs), ...series.map((bucket) => bucket.atMs)];
  const ends = [...phases.map((phase) => phase.endedAtMs), ...series.map((bucket) => bucket.atMs + 1000)];
  return starts.length === 0 ? null : [Math.min(...starts), Math.max(...ends)];
}

/** A lane for each node that was harmed, and one for harm that names none. */
function lanesOf(faults: readonly FaultRecord[]): readonly Lane[] {
  const names = [...new Set(faults.flatMap(({ nodes }) => nodes))].sort((one, other) =>
    one.localeCompare(other, 'en', { numeric: true }),
  );
  const ofNone = faults.filter(({ nodes }) => nodes.length === 0);
  return [
    ...names.map((name) => ({ name, faults: faults.filter(({ nodes }) => nodes.includes(name)) })),
    ...(ofNone.length === 0 ? [] : [{ name: 'cluster', faults: ofNone }]),
  ];
}

/** A fault that was never healed reaches to the end of the drawing. */
function widthOf({ injectedAtMs, healedAtMs }: FaultRecord, x: (atMs: number) => number): number {
  const from = x(injectedAtMs ?? 0);
  return Math.max(0.3, Math.round(((healedAtMs === null ? 100 : x(healedAtMs)) - from) * 10) / 10);
}

function phaseBand(
  { phase, startedAtMs, endedAtMs }: ExperimentResult['phases'][number],
  at: number,
  x: (atMs: number) => number,
): Markup {
  const width = Math.round((x(endedAtMs) - x(startedAtMs)) * 10) / 10;
  if (width <= 0) return markup``;
  const label =
    termFor(phase).length * characterShare < width
      ? markup`<text x="${x(startedAtMs)}%" dx="4" y="14">${termFor(phase)}</text>`
      : '';
  return markup`<g class="phase ${at % 2 === 0 ? 'even' : 'odd'}"><title>${termFor(phase)}: ${duration(startedAtMs)} to ${duration(endedAtMs)}</title><rect x="${x(startedAtMs)}%" y="0" width="${width}%" height="19"/>${label}</g>\n`;
}

function laneOf(name: string, top: number, bandsAt: (top: number) => readonly Markup[]): Markup {
  return markup`<g class="lane"><rect class="well" x="0" y="${top + 2}" width="100%" height="${laneHeight - 4}"/>${bandsAt(top)}<text class="name" x="4" y="${top + 14}">${name}</text></g>\n`;
}

function stateBand(fault: FaultRecord, top: number, x: (atMs: number) => number): Markup {
  const { injectedAtMs, healedAtMs, proof, description } = fault;
  const from = x(injectedAtMs ?? 0);
  const width = widthOf(fault, x);
  const state = stateOf(fault);
  const title = `${description}: ${duration(injectedAtMs ?? 0)} to ${healedAtMs === null ? 'the end, not healed' : duration(healedAtMs)}${proof.proved ? '' : ', not verified'}`;
  const label =
    state.length * characterShare < width ? markup`<text x="${from}%" dx="4" y="${top + 14}">${state}</text>` : '';
  return markup`<g class="state ${proof.proved ? 'proved' : 'unproved'}"><title>${title}</title><rect x="${from}%" y="${top + 2}" width="${width}%" height="${laneHeight - 4}"/>${label}</g>`;
}

const panelsOf = (series: readonly SeriesBucket[]): readonly Panel[] => {
  const valuesOf = (name: 'ok' | 'fail' | 'info' | 'p50' | 'p99') =>
    series.map((bucket) => ({ atMs: bucket.atMs, value: bucket[name] }));
  return [
    {
      title: 'Each second',
      bars: [
        { style: 'ok', name: 'served', values: valuesOf('ok') },
        { style: 'failed', name: 'failed', values: valuesOf('fail') },
        { style: 'unknown', name: 'unknown', values: valuesOf('info') },
      ],
      lines: [],
      top: String,
    },
    {
      title: 'Answered in',
      bars: [],
      lines: [
        { style: 'p50', name: 'median', values: valuesOf('p50') },
        { style: 'p99', name: '99 % (dashed)', values: valuesOf('p99') },
      ],
      top: duration,
    },
  ];
};
