import type { ChaosTestResults, ExperimentResult, FailurePoint } from '@qflow/core';
import { recommendationsOf } from '../analysis/recommendations.ts';
import { resilienceScore } from '../analysis/score.ts';
import { behaviorsSeen, detailsOf, failurePointsOf, headlineOf } from '../details.ts';
import { headline } from '../headline.ts';
import { type Markup, markup } from '../markup.ts';
import { duration, measured } from '../quantities.ts';
import { tightestOf } from '../story/bounds.ts';
import { affectedBy } from '../story/breach.ts';
import { harmIn, harmInAll } from '../story/harm.ts';
import { storyOf } from '../story/story.ts';
import { capital, listed, readable } from '../story/wording.ts';
import { anchorOf } from './anchor.ts';
import { boundList } from './marks.ts';

/** The first screen: what was tested, what was done to it, what broke first, and how badly. */
export function firstLook(result: ChaosTestResults): Markup {
  const { run } = result;
  const details = detailsOf(result);
  const size = details.reduce((greatest, { clusterSize }) => Math.max(greatest, clusterSize), 0);
  const [broken] = inOrderOfTime(details.filter(({ verdict }) => verdict === 'fail' || verdict === 'aborted'));
  const harm = broken === undefined ? harmInAll(details) : harmIn(broken);

  return markup`<header class="${worstOf(result)}">
<p class="quiet">Qflow Chaos, ${dateOf(run.startedAt)}</p>
<h1>${headline(result)}</h1>
<dl>
<dt>Tested</dt><dd>${run.target.name} ${run.target.version}, ${size} ${size === 1 ? 'node' : 'nodes'}, ${run.environment === 'simulation' ? 'in' : 'on'} ${run.environment}, for ${duration(run.durationMs)}</dd>
<dt>Done to it</dt><dd>${harm.length === 0 ? 'Nothing.' : `${capital(listed(harm))}.`}${broken === undefined || details.length === 1 ? '' : markup` <span class="quiet">In all ${details.length} experiments: ${listed(harmInAll(details))}.</span>`}</dd>
${
  broken === undefined
    ? held(result)
    : markup`<dt>Broke first</dt><dd><b>${storyOf(broken).seen}</b> <a href="#${anchorOf(broken)}">${broken.id}</a>${promise(broken)}</dd>
<dt>How badly</dt><dd>${badly(result, broken)}</dd>
${nextStep(broken)}`
}
</dl>
${boundList(tightestOf(details), scoreOf(result))}
</header>`;
}

const worstOf = ({ summary }: ChaosTestResults): string =>
  summary.failed > 0
    ? 'fail'
    : summary.aborted > 0
      ? 'aborted'
      : summary.inconclusive > 0
        ? 'inconclusive'
        : summary.passed > 0
          ? 'pass'
          : 'not-runnable';

const inOrderOfTime = (details: readonly ExperimentResult[]): readonly ExperimentResult[] =>
  [...details].sort((one, other) => (one.startedAt < other.startedAt ? -1 : one.startedAt > other.startedAt ? 1 : 0));

/** What each kind of failure means for whoever relies on the system. */
const consequences: Readonly<Record<FailurePoint['category'], string>> = {
  safety: 'wrong answers or decisions',
  durability: 'confirmed data lost',
  liveness: 'work stopped or was stalled',
  recovery: 'no recovery in time',
  residue: 'something left behind',
  performance: 'too slow, or too many resources used',
  other: 'a check failed',
};
const severities = ['critical', 'major', 'minor'] as const;

function badly(result: ChaosTestResults, broken: ExperimentResult): Markup {
  const points = failurePointsOf(result);
  const worst = severities.find((severity) => points.some((point) => point.severity === severity));
  const kinds = [...new Set(points.map(({ category }) => consequences[category]))];
  const availability = headlineOf(broken, 'availability');
  const served =
    availability?.value == null
      ? ''
      : ` ${measured(availability)} of the requests during faults and recovery were served.`;
  const affected = affectedBy(storyOf(broken).breaches);
  const parts =
    affected.length === 0 ? '' : ` Affected: ${listed(affected.slice(0, 6))}${affected.length > 6 ? ' and more' : ''}.`;
  return markup`${worst === undefined ? '' : markup`<b class="severity ${worst}">${capital(worst)}</b>: ${kinds.join(', ')}.`}${parts}${served} ${storyOf(broken).after}`;
}

/** What should have held, for those who do not know the check. */
function promise(broken: ExperimentResult): Markup {
  const meaning = storyOf(broken).breaches[0]?.check.meaning;
  return meaning === undefined ? markup`` : markup` <span class="quiet">Should hold: ${meaning}</span>`;
}

/** The first thing to do, where the evidence says what. */
function nextStep(broken: ExperimentResult): Markup {
  const [first] = recommendationsOf(broken);
  return first === undefined ? markup`` : markup`<dt>Do next</dt><dd>${first.what}</dd>`;
}

function scoreOf(result: ChaosTestResults): Markup {
  const { value, definition } = resilienceScore(result);
  return value === null
    ? markup``
    : markup`<li title="${definition}">resilience <b>${value}</b> <small>of 100</small></li>\n`;
}

function held(result: ChaosTestResults): Markup {
  const open = detailsOf(result).find(({ verdict }) => verdict === 'inconclusive');
  if (open !== undefined) {
    return markup`<dt>Left open</dt><dd><b>${capital(readable(open.reason))}</b> <a href="#${anchorOf(open)}">${open.id}</a></dd>`;
  }
  const behaviors = behaviorsSeen(result).map(({ behavior }) => behavior);
  if (behaviors.length === 0) return markup``;
  const more = behaviors.length > 3 ? ` and ${behaviors.length - 3} more` : '';
  return markup`<dt>How it held</dt><dd>It ${behaviors.slice(0, 3).join(', ')}${more}.</dd>`;
}

/** `2026-12-22 04:18 UTC`: the same for all readers, wherever they are. */
const dateOf = (startedAt: string): string => startedAt.replace(/^(\d{4}-\d\d-\d\d)T(\d\d:\d\d).*Z$/, '$1 $2 UTC');
