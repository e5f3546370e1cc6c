import type { ExperimentResult } from '@qflow/core';
import { suiteOf, urgency } from '../details.ts';
import { type Markup, markup } from '../markup.ts';

/** Names go into classes and selectors, and an identifier in a stored result may be anything. */
const suitesOf = (details: readonly ExperimentResult[]): readonly string[] =>
  [...new Set(details.map(suiteOf))].filter((suite) => /^[a-z][a-z0-9-]*$/.test(suite));

/** What the filter knows of an experiment, as classes. */
export const filterClasses = (detail: ExperimentResult): string =>
  [detail.verdict, ...suitesOf([detail]).map((suite) => `in-${suite}`)].join(' ');

/** Switches that leave out experiments, without a script. None where there is nothing to choose. */
export function filter(details: readonly ExperimentResult[]): Markup {
  const byVerdict = urgency.map(
    (verdict) => [verdict, details.filter((one) => one.verdict === verdict).length] as const,
  );
  const bySuite = suitesOf(details).map(
    (suite) => [suite, details.filter((one) => suiteOf(one) === suite).length] as const,
  );
  if (details.length < 2) return markup``;
  return markup`<nav class="filter" aria-label="Filter">${choice('verdict', byVerdict, details.length)}${choice('suite', bySuite, details.length)}</nav>`;
}

function choice(name: string, options: readonly (readonly [string, number])[], all: number): Markup {
  const present = options.filter(([, count]) => count > 0);
  if (present.length < 2) return markup``;
  return markup`<fieldset><legend>${name}</legend><label><input type="radio" name="${name}" checked> all ${all}</label>${present.map(([option, count]) => markup`<label><input type="radio" name="${name}" id="only-${option}"> ${option} ${count}</label>`)}</fieldset>\n`;
}

/** For each switch, what it hides. */
export const filterStyle = (details: readonly ExperimentResult[]): string =>
  [
    ...urgency.map((verdict) => [`only-${verdict}`, verdict]),
    ...suitesOf(details).map((suite) => [`only-${suite}`, `in-${suite}`]),
  ]
    .map(([id, shown]) => `body:has(#${id}:checked) article:not(.${shown}, :target) { display: none; }`)
    .join('\n');
