import type { Outcome } from '@qflow/core';
import type { KnownEpoch } from './answer-check.ts';
import type { Operators } from './replace-seat.ts';
import type { Ask } from './transactions.ts';

/** Nobody takes an approval of an epoch that is over, however long it is asked for. */
const longestMs = 2_000;

/** Has one seat approve a newcomer for the last seat, who never comes. */
export function approveNewcomer(operators: Operators, ask: Ask, seat: number, withinMs: number): Promise<Outcome> {
  const [{ epoch, seats }] = operators.known as [KnownEpoch];
  const change = { kind: 'seat', seat: seats.length - 1, newcomer: operators.candidate(seats.length - 1) } as const;
  const approval = { kind: 'approve', ...operators.approve(seat, epoch, change) } as const;
  return ask(approval, Math.min(withinMs, longestMs), (result, node) =>
    result.kind === 'approved'
      ? { type: 'ok', value: { epoch, approvals: result.approvals }, node }
      : { type: 'fail', error: result.kind === 'refused' ? result.reason : result.kind, node },
  );
}
