import type { ChaosVerdict } from '@qflow/core';
import { suiteOf } from '../../details.ts';
import { type Markup, markup } from '../../markup.ts';
import { signOf } from '../marks.ts';

/** A narrow screen shows more cells than these without their names. */
const MOST_NAMED = 20;

interface Cell {
  readonly id: string;
  readonly verdict: ChaosVerdict;
  readonly href: string;
}

/** A row for each suite, and a cell for each of its experiments. */
export function grid(title: string, cells: readonly Cell[]): Markup {
  if (cells.length === 0) return markup``;
  const rows = [...new Set(cells.map(suiteOf))].map((suite) => {
    const own = cells.filter((one) => suiteOf(one) === suite);
    const passed = own.filter(({ verdict }) => verdict === 'pass').length;
    return markup`<div class="suite"><h3>${suite} <small>${passed} of ${own.length} passed</small></h3><div class="cells">${own.map(cell)}</div></div>\n`;
  });
  return markup`<section class="card grid${cells.length > MOST_NAMED ? ' dense' : ''}"><h2>${title}</h2>\n${rows}</section>`;
}

const cell = ({ id, verdict, href }: Cell): Markup =>
  markup`<a class="${verdict}" href="${href}" title="${id}: ${verdict}" aria-label="${id}: ${verdict}">${signOf(verdict)}<span>${id.slice(id.indexOf('/') + 1)}</span></a>`;
