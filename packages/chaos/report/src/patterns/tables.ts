import type { ChaosTestResults } from '@qflow/core';
import { oneLine, pad, widthOf, wrap } from '../console/width.ts';
import { type Markup, markup } from '../markup.ts';
import { patternColumns, patternRows, patternsTitle } from './rows.ts';

export function patternsForConsole(result: ChaosTestResults, width: number, bold: (text: string) => string): string[] {
  const rows = patternRows(result);
  if (rows.length === 0) return [];
  const margin = 6 + Math.max(...rows.map(([, pattern]) => widthOf(pattern)));
  const lines = rows.flatMap(([link, pattern, finding, experiment], place) => [
    ...(link === rows[place - 1]?.[0] ? [] : [`  ${oneLine(link)}`]),
    ...wrap(oneLine(experiment ? `${finding} (${experiment})` : finding), Math.max(10, width - margin)).map(
      (line, at) => pad(at === 0 ? `    ${pattern}` : '', margin) + line,
    ),
  ]);
  return ['', bold(patternsTitle), ...lines];
}

export function patternsForMarkdown(result: ChaosTestResults, escaped: (text: string) => string): string[] {
  const rows = patternRows(result);
  if (rows.length === 0) return [];
  const table = [patternColumns, patternColumns.map(() => '---'), ...rows];
  return [`## ${patternsTitle}`, '', ...table.map((cells) => `| ${cells.map(escaped).join(' | ')} |`), ''];
}

export function patternsForHtml(result: ChaosTestResults): Markup {
  const rows = patternRows(result);
  if (rows.length === 0) return markup``;
  return markup`<section id="patterns" class="card"><h2>${patternsTitle}</h2>
<table><thead><tr>${patternColumns.map((title) => markup`<th scope="col">${title}</th>`)}</tr></thead>
<tbody>${rows.map((cells) => markup`<tr>${cells.map((cell) => markup`<td>${cell}</td>`)}</tr>\n`)}</tbody></table></section>\n`;
}
