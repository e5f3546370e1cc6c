import type { CaseFinding, CaseResult, CaseStep, ExperimentResult } from '@qflow/core';
import { caseCounts, coverageOf, outcomeWords } from '../cases/coverage.ts';
import { caseTablesOf } from '../cases/endpoints.ts';
import { type Markup, markup } from '../markup.ts';

const tones: Readonly<Record<CaseResult['outcome'], string>> = {
  held: 'pass',
  failed: 'fail',
  warned: 'inconclusive',
  'not-reached': 'inconclusive',
  skipped: 'untested',
};

/** The lifelines of two callers stand at the sides, and the services that they call in the middle. Text wraps, as it would not in SVG. */
export function sequence({ lanes, steps }: CaseFinding): Markup {
  if (steps.length === 0) return markup``;
  const hasTwo = steps.some(({ lane }) => lane === 1);
  const row = ({ lane, kind, to, text, statement, matters }: CaseStep): Markup => {
    const cell = (own: number): Markup =>
      own === lane
        ? markup`<td class="is-${kind}${matters ? ' matters' : ''}"><span${statement === undefined ? '' : markup` title="${statement}"`}>${text}</span></td>`
        : markup`<td></td>`;
    return markup`<tr>${cell(0)}<td>${to === undefined ? '' : markup`<b>${to}</b>`}</td>${hasTwo ? cell(1) : ''}</tr>\n`;
  };
  return markup`<table class="sequence" aria-label="Sequence of calls"><tr><th>${lanes[0] ?? ''}</th><th>calls</th>${hasTwo ? markup`<th>${lanes[1] ?? ''}</th>` : ''}</tr>
${steps.map(row)}</table>`;
}

export const differences = ({ differences: all, comparedWith }: CaseFinding): Markup =>
  all.length === 0
    ? markup``
    : markup`<table class="differences"><tr><th>differs</th><th>${comparedWith}</th><th>found</th></tr>
${all.map(({ subject, expected, found }) => markup`<tr><td>${subject}</td><td>${expected}</td><td class="missed">${found}</td></tr>\n`)}</table>`;

export function coverage(detail: ExperimentResult): Markup {
  const tables = caseTablesOf(detail).map(({ title, cases }) =>
    detail.endpoints === undefined
      ? tableOf(cases)
      : markup`<details><summary><code>${title}</code> <span class="quiet">${caseCounts(cases)}</span></summary>${tableOf(cases)}</details>\n`,
  );
  if (tables.length === 0) return markup``;
  return markup`<h3>Coverage <small>${caseCounts(detail.cases!)}. A dot: another case stands for this one, or it cannot happen.</small></h3>
${tables}`;
}

function tableOf(cases: CaseResult[]): Markup {
  const { faults, rows } = coverageOf({ cases });
  const cell = (one: CaseResult | undefined): Markup =>
    markup`<td>${one === undefined ? '·' : markup`<span class="verdict ${tones[one.outcome]}" title="--case ${one.id}">${outcomeWords[one.outcome].toLowerCase()}</span>`}</td>`;
  return markup`<div class="scrolls"><table class="coverage"><tr><th>call</th>${faults.map((fault) => markup`<th>${fault}</th>`)}</tr>
${rows.map(({ call, cells }) => markup`<tr><td><code>${call}</code></td>${cells.map(cell)}</tr>\n`)}</table></div>`;
}

export const casesStyle = `
.finding { display: flex; flex-wrap: wrap; gap: 12px 28px; align-items: flex-start; margin: 12px 0; } .finding > div { flex: 2 1 300px; min-width: 0; }
.sequence { flex: 3 1 520px; } .sequence, .differences { table-layout: fixed; overflow-wrap: anywhere; font-size: 12px; }
.finding th { white-space: normal; } .sequence th { padding: 4px 0; color: var(--ink); } .sequence th:nth-child(2) { width: 64px; color: var(--quiet); }
.sequence td { padding: 2px 0; border: 0; vertical-align: bottom; } .sequence tr > :nth-child(2) { text-align: center; } .sequence tr > :nth-child(3) { text-align: right; }
.sequence td:first-child { --lane: var(--blue); border-left: 2px solid var(--lane); } .sequence td:nth-child(3) { --lane: var(--aborted); border-right: 2px solid var(--lane); }
.sequence td:nth-child(2) { background: linear-gradient(var(--rule), var(--rule)) center / 2px 100% no-repeat; }
.sequence b { position: relative; top: 8px; padding: 1px 6px; border-radius: 8px; background: var(--well); }
.sequence span { display: block; position: relative; padding: 2px 8px; } .is-note { color: var(--quiet); }
.is-call span { border-bottom: 1px solid var(--lane); font-family: ui-monospace, monospace; }
.is-call span::after { content: ""; position: absolute; bottom: -5px; border: 4.5px solid transparent; }
.is-call:first-child span::after { right: -5px; border-left: 8px solid var(--lane); } .is-call:last-child span::after { left: -5px; border-right: 8px solid var(--lane); }
.is-request span, .is-response span { background: color-mix(in srgb, var(--lane) 12%, var(--card)); } .is-request, .matters { font-weight: 600; }
.is-fault span { background: color-mix(in srgb, var(--harm) 25%, var(--card)); font-weight: 600; } .coverage td:first-child { min-width: 240px; }
`;
