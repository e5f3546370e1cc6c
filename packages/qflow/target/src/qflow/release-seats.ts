import type { Outcome } from '@qflow/core';
import { type Change, toleratedFaults } from '@qflow/engine';
import type { KnownEpoch } from './answer-check.ts';
import type { Operators } from './replace-seat.ts';
import type { Ask } from './transactions.ts';
import type { Wire } from './wire.ts';

interface Asking {
  readonly wire: Pick<Wire, 'askQuarantines' | 'after'>;
  readonly ask: Ask;
}

/**
 * Has enough seats approve that whoever is in quarantine comes out of it. Its value names those for whom they did.
 * @param node whose word is taken for who that is
 */
export async function releaseSeats(
  operators: Pick<Operators, 'known' | 'approve'>,
  { wire, ask }: Asking,
  node: number,
  withinMs: number,
): Promise<Outcome> {
  const name = `n${node + 1}`;
  const giving = new AbortController();
  const cancel = wire.after(withinMs, () => giving.abort());
  const found = await wire.askQuarantines(node, giving.signal);
  cancel();
  if (found === null) {
    return { type: 'fail', error: `${name} does not say who is in quarantine`, node: name };
  }
  const [{ epoch, seats }] = operators.known as [KnownEpoch];
  for (const { seat, sinceView } of found) {
    const change: Change = { kind: 'release', seat, sinceView };
    for (let approving = 0; approving < seats.length - toleratedFaults(seats.length); approving++) {
      const approval = { kind: 'approve', ...operators.approve(approving, epoch, change) } as const;
      const outcome = await ask(approval, withinMs, ({ kind }) => ({ type: 'ok', value: kind, node: name }));
      if (outcome.type !== 'ok') {
        return outcome;
      }
    }
  }
  return { type: 'ok', value: found.map(({ seat }) => `n${seat + 1}`), node: name };
}
