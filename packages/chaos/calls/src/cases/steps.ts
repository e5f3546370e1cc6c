import type { CaseStep } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import { withPlaceholders } from '../instruments/effects/names.ts';
import type { Reply } from '../instruments/harness/entry.ts';
import type { Words } from '../instruments/harness/words.ts';
import { brief, type Call, hasData } from '../instruments/trace/call.ts';

type Lane = CaseStep['lane'];

/** A step with its call. `isTelling`: a long run of calls shows it. */
export type Step = CaseStep & {
  readonly call?: Call;
  readonly isTelling?: boolean;
  /** Of a response. */
  readonly reply?: Pick<Reply, 'code' | 'hasFailedAfterwards'>;
};

export type CallStep = Step & { readonly call: Call };

export const hasCall = (step: Step): step is CallStep => step.call !== undefined;

/** A longer run of calls shows only those that matter. */
const SHORT_RUN = 6;
const MOST_SHOWN = 12;

export const requestStep = (lane: Lane, { request }: Reply, words: Words): CaseStep => ({
  lane,
  kind: 'request',
  text: words.labelled(request),
});

export const responseStep = (lane: Lane, reply: Reply, words: Words): Step => ({
  lane,
  kind: 'response',
  text: words.labelled(reply.response),
  reply,
});

export const callSteps = (
  calls: readonly Call[],
  laneOf: (call: Call) => Lane,
  tells = (_: Call) => false,
): readonly Step[] =>
  calls.map((call) => ({
    lane: laneOf(call),
    kind: 'call',
    to: call.dependency,
    text: `${traitsOf(call.protocol).hasTransactions ? brief(call) : withPlaceholders(brief(call))}${remarkOn(call)}${call.isOfJob ? ` (by ${call.caller})` : ''}`,
    call,
    isTelling: calls.length <= SHORT_RUN || call.isDurable || call.outcome !== 'ok' || tells(call),
  }));

/** The steps as a result stores them: a run of calls that tell nothing becomes a count. */
export function condensed(steps: readonly Step[], decisive: readonly Step[]): readonly CaseStep[] {
  const all = steps.filter(hasCall).filter(({ isTelling }) => isTelling);
  const telling = all.filter(({ call }) => all.length <= MOST_SHOWN || call.isDurable || call.outcome !== 'ok');
  const shown = new Set<Step>([...decisive, ...telling.slice(0, MOST_SHOWN / 2), ...telling.slice(-MOST_SHOWN / 2)]);
  const isHidden = (step: Step | undefined): boolean => step?.call !== undefined && !shown.has(step);
  let hidden = 0;
  return steps.flatMap((whole, place): CaseStep[] => {
    const { call, isTelling, reply, ...step } = whole;
    const next = steps[place + 1];
    const count = isHidden(whole) ? hidden + 1 : 0;
    hidden = isHidden(next) && next?.lane === step.lane ? count : 0;
    if (hidden > 0) return [];
    if (count > 1) return [{ lane: step.lane, kind: 'note', text: `${count} other calls` }];
    const statement = call !== undefined && brief(call) !== call.shape && { statement: call.shape };
    return [{ ...step, ...statement, ...(decisive.includes(whole) && { matters: true }) }];
  });
}

function remarkOn({ outcome, isEmpty, kind, protocol, error }: Call): string {
  if (error === 'deadlock') return ' (deadlock)';
  if (outcome !== 'ok') return ' (fails)';
  return isEmpty && traitsOf(protocol).effect === 'stores' && (kind === 'read' || kind === 'write')
    ? ' (finds nothing)'
    : '';
}

export const isRefusedByStore = (call: Call): boolean =>
  call.outcome === 'error' && (hasData(call) || call.kind === 'commit');

/** The call whose error has ended the request of a lane. */
export const refusedCallOf = (steps: readonly Step[], lane: number): Call | undefined =>
  steps.findLast((step) => step.lane === lane && step.call && isRefusedByStore(step.call))?.call;
