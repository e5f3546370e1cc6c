import type { CaseSpec } from '../cases/case.ts';
import { areEqual } from '../instruments/effects/compare.ts';
import { isSent } from '../instruments/effects/roles.ts';
import type { Reference } from '../instruments/harness/reference.ts';
import { callsOf, replyIn } from '../instruments/harness/reference.ts';
import type { Context } from './attempts/context.ts';
import { caseRequest } from './attempts/request.ts';
import { tentatively } from './attempts/tentatively.ts';
import type { Kind } from './kind.ts';
import { probe } from './races/probe.ts';
import { swap } from './redeliveries.ts';

/** @property usual the event of this test, and then the other one @property later the name of the other one */
type Meeting = { readonly usual: Reference; readonly later: string };

/**
 * Swaps an event with one that another test sends.
 *
 * One test delivers "plan.changed", and another "plan.ended". No test has both, so nothing tells which is the older one. But a receiver
 * that stores whichever comes last lets a late "changed" revive an ended plan. A sound receiver leaves one state after both orders.
 */
export const lateEvents: Kind<CaseSpec & { meeting: number }, { meetings: readonly Meeting[] }> = {
  name: 'late-events',
  noun: 'swaps of events from two tests',
  description:
    'Delivers a webhook before and after the event of another test, where both give one column different values.',
  suites: ['calls'],
  needs: [],
  async learn(context) {
    const meetings: Meeting[] = [];
    for (const pair of context.subject.otherEvents?.() ?? []) {
      const [other] = (await probe(context, pair.origin, [pair.entries[1]])) ?? [];
      if (other?.reply.outcome !== 'accepted') continue;
      const usual = await tentatively(context, () => context.sampler.reference(pair, [0, 1], 2));
      if (usual && isOverwritten(context, usual)) meetings.push({ usual, later: pair.names[1] });
    }
    return { meetings };
  },
  plan: ({ meetings = [] }) =>
    meetings.map(({ later }, meeting) => ({
      call: `the event, after ${later}`,
      fault: 'delivered late',
      rank: 1,
      meeting,
    })),
  caseOf({ meeting }, context, { meetings }) {
    const one = meetings[meeting]!;
    return {
      requests: [caseRequest(context, one.usual.scenario, callsOf(context.plain))],
      attempt: context.verifier.checked(() => swap(context, one), false),
      relearn: () => context.sampler.extend(one.usual, 2),
    };
  },
};

/** Two tests often give their events one id. A receiver then rightly keeps whichever comes first. */
function isOverwritten({ sampler, plain }: Context, usual: Reference): boolean {
  const olderRowsIn = (reference: Reference) =>
    sampler.effectOf(reference).filter(({ fact }) => ['changed', 'removed'].includes(fact.kind) && !isSent(fact));
  return replyIn(usual, 1).outcome === 'accepted' && !areEqual(olderRowsIn(plain), olderRowsIn(usual));
}
