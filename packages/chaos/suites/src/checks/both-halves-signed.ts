/**
 * Shows that a node and its twin have both signed messages. Otherwise the experiment has asked nothing.
 *
 * Evidence against the node shows it at once. Without evidence, a quorum does: with a quorum of three, cut n1, n2 and the twin of n4 off from the
 * rest. If n1 still finalises new blocks, the twin has voted for them. The same goes for the original in another division.
 */
import { type Checker, type History, inconclusive, isFaultEvent, pass } from '@qflow/checkers';
import type { DirectedLink } from '@qflow/core';
import { newBlockIn, reportsOf } from './chain.ts';

/** Reads the node events `finalized` and `accusation`, and the divisions of twins. */
export function bothHalvesSigned(): Checker {
  return {
    name: 'both-halves-signed',
    meaning: 'Each doubled node and its twin have both signed messages.',
    category: 'liveness',
    advice:
      'A twin or its original took no part in the consensus. See its log, and give the divisions more time with promises.failover.',
    reads: ['finalized'],

    check(history) {
      const halves = halvesThatSigned(history);
      if (halves.size === 0) return inconclusive('no twin was started');
      const accused = new Set(reportsOf(history, 'accusation').map(({ value }) => Object(value).accused));
      for (const [node, signed] of halves) {
        const missing = accused.has(node) ? undefined : ['original', 'twin'].find((half) => !signed.has(half));
        if (missing !== undefined)
          return inconclusive(`nothing shows that the ${missing} of ${node} has signed a message`);
      }
      return pass([...halves.keys()].map((node) => ({ node, shownBy: accused.has(node) ? 'evidence' : 'quorums' })));
    },
  };
}

/** By doubled node: the halves without which a part could not have finalised its blocks. */
function halvesThatSigned(history: History): ReadonlyMap<string, ReadonlySet<string>> {
  const faults = history.events.filter(isFaultEvent);
  const tolerance = Object(faults.find(({ f, phase }) => f === 'twin' && phase === 'proved')?.value).tolerated;
  const reporting = reportsOf(history, 'finalized').map(({ node }) => node);
  const halves = new Map<string, Set<string>>();

  for (const { index, time, value } of faults) {
    const { rule, twins, links } = Object(value) as { rule: string; twins?: string[]; links: DirectedLink[] };
    if (twins === undefined) continue;
    const honest = [...new Set(reporting)].filter((node) => !twins.includes(node));
    const ofTwins = honest.filter((node) => links.some(({ from, to }) => from === node && twins.includes(to)));
    const isApart = links.some(({ from, to }) => honest.includes(from) && honest.includes(to));
    const endNs = faults.find((later) => later.index > index && Object(later.value).rule === rule)?.time ?? Infinity;
    const parts = { twin: ofTwins, original: honest.filter((node) => !ofTwins.includes(node)) };
    const signed = Object.entries(parts).flatMap(([half, part]) => {
      const needsEach = isApart && part.length === honest.length - tolerance;
      return needsEach && newBlockIn(history, time, endNs, part) !== undefined ? half : [];
    });
    for (const node of twins) halves.set(node, new Set([...(halves.get(node) ?? []), ...signed]));
  }
  return halves;
}
