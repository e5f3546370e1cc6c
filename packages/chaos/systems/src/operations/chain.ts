import { type Checker, inconclusive, isNodeEvent, isPhase, pass } from '@qflow/checkers';
import type { Target } from '@qflow/core';
import { type Preflight, retry, send } from '../system/preflight.ts';

/** The members that a target gets by the operation `block`. @param hasEvidence its blocks tell of misbehaviour */
export const withChain = (hasEvidence: boolean) =>
  ({
    hasChain: true,
    reports: ['finalized', ...(hasEvidence ? ['signer', 'accusation'] : [])],
  }) satisfies Partial<Target>;

/** Why the first block cannot be read, or null. The preflight has written before, so there is one. */
export async function whyNoBlock(preflight: Preflight): Promise<string | null> {
  const last = await retry(
    preflight,
    () => send({ f: 'block', value: 1 }, preflight),
    (outcome) => (outcome.type !== 'ok' ? 'rejected' : outcome.value === null ? 'unserved' : 'final'),
  );
  if (last.type === 'ok' && last.value !== null) return null;
  return `the block at height 1 was not read: ${last.type === 'ok' ? (last.transcript ?? 'there is none') : last.error}`;
}

/** A chain that was read only up to some height, as where heights have gaps, would agree without any evidence about the faults. */
export const chainWasRead = (): Checker => ({
  name: 'chain-was-read',
  meaning: 'The chain of each honest node was read beyond the end of the faults.',
  category: 'safety',
  advice: 'The chain of a node did not grow, or could not be read. Its heights have to count from 1 without a gap.',
  reads: ['finalized'],

  check({ events }) {
    const heal = events.findLast((event) => isPhase(event) && event.phase === 'heal');
    const blocks = events.filter(isNodeEvent).filter(({ event }) => event === 'finalized');
    const later = new Set(blocks.filter(({ index }) => index > (heal?.index ?? Infinity)).map(({ node }) => node));
    const asked = events.flatMap((event) =>
      event.type === 'ok' && event.index > (heal?.index ?? Infinity) ? (event.node ?? []) : [],
    );
    const unread = asked.find((node) => !later.has(node));
    if (unread === undefined && later.size > 0) return pass();
    return inconclusive(`no block${unread === undefined ? '' : ` of ${unread}`} was read after the faults`);
  },
});
