import type { CaseFinding, CaseStep, ExperimentResult } from '@qflow/core';
import { fit, hanging, pad, widthOf, wrap } from '../console/width.ts';
import { coverageOf, outcomeWords } from './coverage.ts';

/** Of a log, which has no width of its own. */
const WIDEST = 136;
const LEAST_COLUMN = 16;
const LONGEST_RESPONSE = 32;
const MOST_DIFFERENCES = 2;

const textOf = ({ kind, to, text }: CaseStep): string =>
  ({ request: `▶ ${text}`, response: `◀ ${text}`, call: `${to}: ${text}`, fault: `** ${text} **`, note: `(${text})` })[
    kind
  ];

/** The steps of a finding in two columns, and then the rows that differ. */
export function pictureOf(
  { lanes, steps, differences, comparedWith }: CaseFinding,
  available = WIDEST,
): readonly string[] {
  const width = Math.min(available, WIDEST);
  const hasTwo = steps.some(({ lane }) => lane === 1);
  const widest = Math.max(...[...lanes, ...steps.map(textOf)].map(widthOf)) + 2;
  const column = Math.max(LEAST_COLUMN, Math.min(widest, hasTwo ? Math.floor((width - 3) / 2) : width));
  const row = (left: string, right: string): string => (hasTwo ? `${pad(left, column)} │ ${right}` : left).trimEnd();
  const linesOf = (step: CaseStep): readonly string[] => {
    if (step.kind === 'request' || step.kind === 'response') return [fit(textOf(step), column)];
    return wrap(textOf(step), column - 2).map((line) => `  ${line}`);
  };
  const label = Math.max(widthOf(comparedWith), 'found'.length) + 1;
  const labelled = (name: string, text: string) => hanging(`  ${pad(`${name}:`, label)} `, text, width);
  return [
    ...(hasTwo
      ? [
          row(fit(lanes[0] ?? '', column), fit(lanes[1] ?? '', column)),
          `${'─'.repeat(column + 1)}┼${'─'.repeat(column + 1)}`,
        ]
      : []),
    ...steps.flatMap((step) => linesOf(step).map((line) => (step.lane === 0 ? row(line, '') : row('', line)))),
    ...(differences.length > 0 && steps.length > 0 ? [''] : []),
    ...differences.flatMap(({ subject, expected, found }) => [
      fit(subject, width),
      ...labelled(comparedWith, expected),
      ...labelled('found', found),
    ]),
  ];
}

/** A finding in a few lines: the calls that matter, the statuses, and the first differences. */
export function outlineOf(
  { steps, differences, comparedWith, lanes }: CaseFinding,
  available: number,
): readonly string[] {
  const isRace = steps.some(({ kind, lane }) => kind === 'request' && lane === 1);
  const fault = steps.find(({ kind }) => kind === 'fault');
  const rows: { readonly lane: number; text: string }[] = [];
  for (const step of steps.filter(
    (one) => one.matters || one === fault || one.kind === 'request' || one.kind === 'response',
  )) {
    const { kind, lane } = step;
    const text = kind === 'call' ? textOf(step) : fit(textOf(step), kind === 'response' ? LONGEST_RESPONSE : WIDEST);
    const last = rows.at(-1);
    if (last?.lane === lane && (kind === 'fault' || kind === 'response')) last.text += ` ${text}`;
    else rows.push({ lane, text });
  }
  const lines = [
    ...rows.map(({ lane, text }) => `${isRace ? `${lanes[lane]?.[0]} ` : ''}${text}`),
    ...differences
      .slice(0, MOST_DIFFERENCES)
      .map(({ subject, expected, found }) => `≠ ${subject}: ${found} (${comparedWith}: ${expected})`),
  ];
  return lines.flatMap((line) =>
    wrap(line, Math.max(LEAST_COLUMN, available - 2)).map((part, at) => (at === 0 ? part : `  ${part}`)),
  );
}

export function coverageLines(detail: Pick<ExperimentResult, 'cases'>, available = WIDEST): readonly string[] {
  const { faults, rows } = coverageOf(detail);
  const table = [
    ['call', ...faults],
    ...rows.map(({ call, cells }) => [call, ...cells.map((one) => (one ? outcomeWords[one.outcome] : '·'))]),
  ];
  const [calls = 0, ...widths] = table[0]!.map((_, column) =>
    Math.max(...table.map((cells) => widthOf(cells[column]!))),
  );
  const room = Math.min(
    calls,
    Math.max(2 * LEAST_COLUMN, Math.min(available, WIDEST) - widths.reduce((sum, one) => sum + one + 2, 0)),
  );
  return table.map(([call, ...cells]) =>
    [pad(fit(call!, room), room), ...cells.map((cell, column) => pad(cell, widths[column]!))].join('  ').trimEnd(),
  );
}
