import type { ChaosTestResults, ExperimentResult, FailurePoint } from '@qflow/core';
import { recommendationsOf } from '../../analysis/recommendations.ts';
import { detailsOf, failurePointsOf, hasBroken, worstFirst } from '../../details.ts';
import { type Markup, markup } from '../../markup.ts';
import { remarksOf, staleAcceptances } from '../../remarks.ts';
import { seenIn, storyOf } from '../../story/story.ts';
import { capital } from '../../story/wording.ts';
import type { HrefOf } from '../anchor.ts';
import { remarkBadge, verdictOf } from '../marks.ts';

/** More would push the tiles off the first screen. */
const MOST_SHOWN = 3;
const severities = ['critical', 'major', 'minor'] as const;

const consequences: Readonly<Record<FailurePoint['category'], string>> = {
  safety: 'wrong results',
  durability: 'data lost',
  liveness: 'service stopped',
  recovery: 'no recovery',
  residue: 'leftovers',
  performance: 'too slow or too costly',
  other: 'a check failed',
};

/** These checks share their category with those of the recovery, and fail in a system that recovers. */
const consequencesOfChecks = new Map([
  ['drains', 'requests dropped'],
  ['lives', 'a process exited'],
  ['stays-up', 'a node exited'],
]);

/** The gravest failures; without any, the inconclusive experiments. The first comes with its fault and its advice. */
export function failures(result: ChaosTestResults, hrefOf: HrefOf): Markup {
  const points = severities.flatMap((severity) =>
    failurePointsOf(result).filter((point) => point.severity === severity),
  );
  const pointOf = ({ id }: ExperimentResult) => points.find(({ experiment }) => experiment === id);
  const rank = (detail: ExperimentResult): number => severities.indexOf(pointOf(detail)?.severity ?? 'minor');
  const details = worstFirst(detailsOf(result).toSorted((one, other) => rank(one) - rank(other)));
  const listed = details.some(hasBroken)
    ? details.filter(hasBroken)
    : details.filter(({ verdict }) => verdict === 'inconclusive');
  const [first] = listed;
  if (first === undefined) return markup``;

  const next = listed[MOST_SHOWN];
  const items = listed.slice(0, MOST_SHOWN).map((detail) => {
    const point = pointOf(detail);
    const story = storyOf(detail);
    const breach = story.breaches.find(({ check }) => point?.description.startsWith(`${check.name}: `));
    const advice = breach === undefined ? recommendationsOf(detail)[0]?.what : breach.check.advice;
    // A queue may still hold the job of a missing item, and deliver it an hour later.
    const mayBeStuck = breach?.check.name === 'kept' && result.run.services?.some(({ role }) => role === 'worker');
    const label =
      point === undefined
        ? verdictOf(detail.verdict)
        : markup`<span class="verdict fail">${capital(point.severity)}: ${consequencesOfChecks.get(breach?.check.name ?? '') ?? consequences[point.category]}${mayBeStuck && point.category === 'durability' ? ' or stuck' : ''}</span>`;
    return markup`<li><div><a href="${hrefOf(detail)}">${detail.id}</a> ${label}</div>
<div><p>${breach === undefined ? story.seen : seenIn(breach, detail)}</p>${detail === first && detail.verdict === 'fail' ? markup`<p class="quiet">${story.done} ${advice ?? ''}</p>` : ''}</div></li>\n`;
  });
  return markup`<section class="card failures ${first.verdict}"><h2>${hasBroken(first) ? 'What broke' : 'Left open'}${next === undefined ? '' : markup` <a href="${hrefOf(next)}">and ${listed.length - MOST_SHOWN} more</a>`}</h2>
<ul>${items}</ul></section>`;
}

/** Warnings first, then accepted failures, then the entries of `accept` that need a look. */
export function remarks(result: ChaosTestResults, hrefOf: HrefOf): Markup {
  const found = detailsOf(result).flatMap(remarksOf);
  const all = ['warning', 'accepted'].flatMap((wanted) => found.filter(({ kind }) => kind === wanted));
  const stale = staleAcceptances(result);
  if (all.length + stale.length === 0) return markup``;
  const next = all[MOST_SHOWN];
  const items = all
    .slice(0, MOST_SHOWN)
    .map(
      (one) =>
        markup`<li><div><a href="${hrefOf({ id: one.experiment })}">${one.experiment}</a> ${remarkBadge(one)}</div><p>${one.text}</p></li>\n`,
    );
  return markup`<section class="card failures inconclusive"><h2>Warnings and accepted failures${next === undefined ? '' : markup` <a href="${hrefOf({ id: next.experiment })}">and ${all.length - MOST_SHOWN} more</a>`}</h2>
<ul>${items}${stale.map((line) => markup`<li><div>Stale entry</div><p>${capital(line)}.</p></li>\n`)}</ul></section>`;
}
