import { createWorld } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { defaultLimits } from '../configuration.ts';
import { signVote } from '../consensus/signatures.ts';
import { statementBytes } from '../consensus/statement.ts';
import type { Vote } from '../consensus/vote.ts';
import { legCertificates } from '../flows/leg.ts';
import { approve } from '../seats/approval.ts';
import { seatJudge } from '../seats/judge.ts';
import type { Change, Seat } from '../seats/seat.ts';
import { epochOf, isClosed, proposals, quarantines } from '../seats/standing.ts';
import { noLegs } from './flow-parts.ts';
import { createLedger } from './ledger.ts';
import type { Operation, Result } from './request.ts';
import { encodeRequest } from './request-codec.ts';
import { type LedgerState, stateRoot } from './state.ts';

const validators = 7;
const world = createWorld({ seed: 1, nodes: validators });
const place = { cluster: 'c', epoch: 3, validators };
const { crypto } = world.node(0);
const { hash } = crypto;
const ledger = createLedger(hash, defaultLimits, {
  ...noLegs,
  seats: seatJudge(crypto, place, legCertificates(crypto, place), () => null),
});

/** Two votes of one validator in one view. */
function accuse(seat: number, view = 1): Operation {
  const vote = (byte: number): Vote => {
    const said = { kind: 'notarize', view, digest: new Uint8Array(32).fill(byte) } as const;
    return { ...said, ...signVote(world.node(seat).crypto, statementBytes(place, said), 'notarize', false) };
  };
  return { kind: 'accuse', evidence: { kind: 'votes', one: vote(1), other: vote(2) } };
}
const approval = (seat: number, change: Change): Operation => ({
  kind: 'approve',
  ...approve(world.node(seat).crypto, place, change),
});
const release = (seat: number, sinceView: number): Change => ({ kind: 'release', seat, sinceView });
const newcomer: Seat = {
  vote: new Uint8Array(32).fill(1),
  seal: new Uint8Array(48).fill(2),
  possession: new Uint8Array(96).fill(3),
  addresses: ['/ip4/127.0.0.1/tcp/4100'],
  peerId: 'peer',
};

/** A chain with one operation a block, the first in view 1; what no honest node votes for comes to null. */
class Chain {
  state: LedgerState = ledger.genesis();
  #view = 0;

  do(operation: Operation): Result | null | undefined {
    this.#view += 1;
    const view = this.#view;
    const request = encodeRequest({ client: 'c', sequence: view, expiresAfterView: 1_000, operation });
    if (!ledger.admits(this.state, view, request)) {
      return null;
    }
    this.state = ledger.execute(this.state, { view, parentView: view - 1, height: view, proposer: 0 }, [request]).state;
    return this.state.block.results[0];
  }
}

test('evidence puts a Byzantine node into quarantine, once', () => {
  const chain = new Chain();

  expect(chain.do(accuse(5))).toEqual({ kind: 'quarantined', seat: 5, sinceView: 1 });
  expect(chain.do(accuse(5))).toBeNull();
  expect(quarantines(chain.state)).toMatchObject([{ seat: 5, epoch: 3, sinceView: 1 }]);
  expect(chain.state.block.happened).toMatchObject([{ event: 'seat-quarantined', value: { seat: 5, view: 1 } }]);
});

test('two accusations in one block put a Byzantine node into quarantine once', () => {
  const requests = [accuse(5, 1), accuse(5, 2)].map((operation, sequence) =>
    encodeRequest({ client: 'c', sequence, expiresAfterView: 10, operation }),
  );
  const { state } = ledger.execute(ledger.genesis(), { view: 3, parentView: 0, height: 1, proposer: 0 }, requests);
  expect(state.block.results).toMatchObject([
    { kind: 'quarantined', seat: 5 },
    { kind: 'refused', reason: 'seat 5 is in quarantine already' },
  ]);
  expect(quarantines(state)).toHaveLength(1);
});

test('no more than f seats are in quarantine at once', () => {
  const chain = new Chain();
  expect([6, 5, 4].map((seat) => chain.do(accuse(seat))?.kind)).toEqual(['quarantined', 'quarantined', undefined]);
  expect(quarantines(chain.state).map(({ seat }) => seat)).toEqual([5, 6]);
});

test('evidence that convicts nobody has no place in a block, and whoever passes it on is to blame', () => {
  const forged = accuse(5) as Extract<Operation, { kind: 'accuse' }>;
  const { evidence } = forged;
  const operation = { ...forged, evidence: { ...evidence, other: (evidence as { one: Vote }).one } } as Operation;
  expect(new Chain().do(operation)).toBeNull();
  expect(ledger.isForged(encodeRequest({ client: 'c', sequence: 0, expiresAfterView: 9, operation }))).toBe(true);
});

test('n − f approvals release a seat; what it said before convicts it no more', () => {
  const chain = new Chain();
  chain.do(accuse(5));
  const approvals = [0, 1, 1, 2, 3, 4].map((seat) => chain.do(approval(seat, release(5, 1))));

  expect(approvals).toEqual([1, 2, 2, 3, 4, 5].map((count) => ({ kind: 'approved', approvals: count, needed: 5 })));
  expect(quarantines(chain.state)).toEqual([]);
  expect(proposals(chain.state)).toEqual([]);
  expect(chain.do(accuse(5, 7))).toBeNull();
  expect(chain.do(accuse(5, 9))).toMatchObject({ kind: 'quarantined', sinceView: 9 });
  // Nor do the approvals of then release it from this one.
  expect(chain.do(approval(0, release(5, 1)))).toMatchObject({ reason: 'seat 5 is not in quarantine since view 1' });
});

test('an approval counts for nobody but who signed it', () => {
  const chain = new Chain();
  chain.do(accuse(5));
  expect(chain.do({ ...approval(1, release(5, 1)), seat: 2 } as Operation)).toBeNull();
});

test('n − f approvals of a newcomer close the epoch, and say who sits in the next one', () => {
  const chain = new Chain();
  const change: Change = { kind: 'seat', seat: 2, newcomer };
  for (const seat of [0, 1, 2, 3]) {
    chain.do(approval(seat, change));
    expect(isClosed(chain.state, 3)).toBe(false);
  }
  chain.do(approval(4, change));
  expect(isClosed(chain.state, 3)).toBe(true);
  expect(epochOf(chain.state)).toEqual({
    kind: 'epoch',
    number: 3,
    closed: true,
    seats: [null, null, newcomer, null, null, null, null],
  });
  expect(chain.do(approval(5, { ...change, seat: 3 }))).toBeNull();
});

test('a seat’s oldest proposal gives way to its fifth', () => {
  const chain = new Chain();
  for (const seat of [0, 1, 2, 3, 4]) {
    chain.do(approval(6, { kind: 'seat', seat, newcomer }));
  }
  expect(proposals(chain.state).map(({ change }) => change.seat)).toEqual([1, 2, 3, 4]);
});

test('a state with seats comes back whole from a snapshot', () => {
  const chain = new Chain();
  chain.do(accuse(5));
  chain.do(approval(0, release(5, 1)));
  chain.do(approval(1, { kind: 'seat', seat: 2, newcomer }));
  const expected = stateRoot(hash, chain.state);

  const { snapshots } = ledger;
  const outline = snapshots?.outline(chain.state, 64) ?? [];
  const pieces = outline.map((piece) => snapshots?.write(chain.state, piece) as Uint8Array);
  expect(snapshots?.rootOf(outline)).toEqual(expected);
  expect(snapshots?.assemble(outline, pieces).stateRoot).toEqual(expected);
});
