import type { ChaosVerdict } from '@qflow/core';
import { type Change, trendParameters } from '../history/trend.ts';
import { type Markup, markup } from '../markup.ts';
import { duration, share } from '../quantities.ts';
import type { Remark } from '../remarks.ts';
import type { Bound } from '../story/bounds.ts';

/** A sign beside each word, for those who see no colours. */
export const signs: Readonly<Record<ChaosVerdict, string>> = {
  pass: '✓',
  fail: '✗',
  aborted: '■',
  inconclusive: '?',
  'not-runnable': '–',
};

/** The sign alone, where many stand in a row. */
export const signOf = (verdict: ChaosVerdict): Markup => markup`<i class="sign ${verdict}">${signs[verdict]}</i>`;

export const verdictOf = (verdict: ChaosVerdict): Markup =>
  markup`<span class="verdict ${verdict}"><i aria-hidden="true">${signs[verdict]}</i> ${verdict}</span>`;

export const worseText = ({ what, probability }: Change): string =>
  `${what === 'failures' ? 'got worse: fails more often' : `${what} is worse`} in the last ${trendParameters.recent} runs than before (rank-sum test, p = ${probability.toPrecision(2)})`;

export const remarkBadge = ({ kind }: Remark): Markup =>
  markup`<span class="verdict ${kind === 'warning' ? 'inconclusive' : 'untested'}">${kind}</span>`;

/** Measured figures beside what they may be, with a tick or a cross. */
export const boundList = (bounds: readonly Bound[]): Markup =>
  bounds.length === 0 ? markup`` : markup`<ul class="bounds">${bounds.map(boundItem)}</ul>`;

const boundItem = ({ what, unit, measured, allowed, isKept }: Bound): Markup => {
  const inWords = unit === 'ms' ? duration : share;
  const value = measured === null ? `not within ${inWords(allowed)}` : inWords(measured);
  const limit = unit === 'ms' ? `at most ${inWords(allowed)}` : `at least ${inWords(allowed)}`;
  return markup`<li class="${isKept ? 'kept' : 'missed'}"><i role="img" aria-label="${isKept ? 'kept' : 'missed'}">${isKept ? '✓' : '✗'}</i> ${what} <b>${value}</b> <small>${limit}</small></li>\n`;
};
