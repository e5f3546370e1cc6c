import { type Markup, markup } from '../markup.ts';
import { scale } from './scale.ts';

interface Point {
  readonly atMs: number;
  readonly value: number | null;
}

interface Series {
  readonly style: string;
  readonly name: string;
  readonly values: readonly Point[];
}

/** One chart: bars stacked by their order, lines broken where a value is missing. */
export interface Panel {
  readonly title: string;
  readonly bars: readonly Series[];
  readonly lines: readonly Series[];
  /** The greatest value as people read it. */
  readonly top: (greatest: number) => string;
}

/** How wide the drawing of a chart is in its own units: it is stretched to whatever room there is. */
const across = 1000;
const bucketMs = 1000;
export const panelHeight = 56;
const titleHeight = 20;

/** Nothing where nothing was counted or measured. */
export function panels(all: readonly Panel[], domain: readonly [number, number], top: number): readonly Markup[] {
  return all
    .filter(({ bars, lines }) => [...bars, ...lines].some(hasValues))
    .map((each, place) => panel(each, domain, top + place * (panelHeight + titleHeight)));
}

const hasValues = ({ values }: Series): boolean => values.some(({ value }) => (value ?? 0) > 0);

function panel({ title, bars, lines, top: inWords }: Panel, domain: readonly [number, number], top: number): Markup {
  const greatest = Math.max(
    ...stackHeights(bars),
    ...lines.flatMap((line) => line.values.map(({ value }) => value ?? 0)),
  );
  const x = scale(domain, [0, across]);
  const y = scale([0, greatest], [panelHeight, 1]);

  return markup`<text x="0" y="${top + titleHeight - 6}">${title}${[...bars, ...lines].filter(hasValues).map(({ style, name }) => markup` <tspan class="${style}">${name}</tspan>`)}, up to ${inWords(greatest)}</text>
<svg class="plot" x="0" y="${top + titleHeight}" width="100%" height="${panelHeight}" viewBox="0 0 ${across} ${panelHeight}" preserveAspectRatio="none"><path class="floor" d="M0 ${panelHeight}H${across}"/>${stacked(bars, x, y)}${lines.map((line) => markup`<path class="line ${line.style}" d="${pathOf(line.values, x, y)}"/>`)}</svg>\n`;
}

/** How much room so many charts take, one below the other. */
export const heightOf = (drawn: number): number => drawn * (panelHeight + titleHeight);

const stackHeights = (bars: Panel['bars']): readonly number[] =>
  (bars[0]?.values ?? []).map((_, at) => bars.reduce((sum, bar) => sum + (bar.values[at]?.value ?? 0), 0));

/**
 * An area for each style, from the floor up to where it ends in the pile. The highest is drawn first, and the others hide what
 * is theirs of it: an outline takes a third of the room of so many rectangles.
 */
export function stacked(
  bars: Panel['bars'],
  x: (atMs: number) => number,
  y: (value: number) => number,
): readonly Markup[] {
  const piled = (bars[0]?.values ?? []).map(() => 0);
  const areas = bars.map(({ style, values }) => {
    const before = [...piled];
    for (const [at, { value }] of values.entries()) piled[at]! += value ?? 0;
    return { style, isEmpty: piled.every((height, at) => height === before[at]), heights: [...piled] };
  });
  const times = (bars[0]?.values ?? []).map(({ atMs }) => atMs);
  return areas
    .filter(({ isEmpty }) => !isEmpty)
    .reverse()
    .map(({ style, heights }) => markup`<path class="bar ${style}" d="${outline(times, heights, x, y)}"/>`);
}

function outline(
  times: readonly number[],
  heights: readonly number[],
  x: (atMs: number) => number,
  y: (value: number) => number,
): string {
  let path = '';
  let drawnAtMs: number | undefined;
  for (const [at, atMs] of times.entries()) {
    const top = y(heights[at]!);
    // A second in which nothing fell due is a gap.
    if (drawnAtMs !== atMs) path += `${drawnAtMs === undefined ? '' : `V${panelHeight}`}M${x(atMs)} ${panelHeight}`;
    path += `V${top}H${x(atMs + bucketMs)}`;
    drawnAtMs = atMs + bucketMs;
  }
  return `${path}V${panelHeight}`;
}

/** A line breaks where a value or a whole bucket is missing: what was not measured is not drawn. */
function pathOf(points: readonly Point[], x: (atMs: number) => number, y: (value: number) => number): string {
  let drawnAtMs: number | undefined;
  let path = '';
  for (const { atMs, value } of points) {
    if (value === null) {
      drawnAtMs = undefined;
      continue;
    }
    const continues = drawnAtMs !== undefined && atMs - drawnAtMs <= bucketMs;
    // A lone point between gaps still shows: a line of no length with round ends.
    path += `${continues ? 'L' : 'M'}${x(atMs + bucketMs / 2)} ${y(value)}${continues ? '' : 'h0'}`;
    drawnAtMs = atMs;
  }
  return path;
}
