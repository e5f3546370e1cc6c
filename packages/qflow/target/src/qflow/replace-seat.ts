import type { Outcome } from '@qflow/core';
import { type Approval, type Change, type Checkpoint, type Seat, toleratedFaults } from '@qflow/engine';
import type { NodeIndex } from '@qflow/ports';
import type { KnownEpoch } from './answer-check.ts';
import type { Ask } from './transactions.ts';
import type { Wire } from './wire.ts';

/** Those who run a cluster: they have the keys of all its nodes. */
export interface Operators {
  /** What they have told clients, the latest first. */
  readonly known: KnownEpoch[];
  /** Makes other keys for a node. */
  rekey(node: NodeIndex): Seat;
  /** Keys that could take the seat of a node, and that no node ever gets. */
  candidate(node: NodeIndex): Seat;
  /** As the seat of another one. */
  approve(node: NodeIndex, epoch: number, change: Change): Approval;
  /** The latest epoch that a node is known to have begun, if any. */
  begunBy(node: NodeIndex): Checkpoint | undefined;
  /** Whoever starts in its place begins with this epoch. */
  admit(node: NodeIndex, checkpoint: Checkpoint): void;
  /** The keys of the first epoch, which are worth nothing once every node has left it. */
  giveAway(): void;
}

interface Asking {
  readonly ask: Ask;
  readonly wire: Pick<Wire, 'nowMs' | 'after'>;
}

const lookEveryMs = 50;
/** An approval that nobody answered is given again: the answer may have died with the nodes. */
const askAgainMs = 2_000;
/** A node that has not gone on by then is away, and learns of the next epoch when it is back. */
const othersWithinMs = 3_000;

/** Has the other nodes approve new keys for the seat of a node. Then it waits for them to begin the next epoch. */
export async function replaceSeat(
  operators: Operators,
  { ask, wire }: Asking,
  node: NodeIndex,
  withinMs: number,
): Promise<Outcome> {
  const [{ epoch, seats }] = operators.known as [KnownEpoch];
  const newcomer = operators.rekey(node);
  const change: Change = { kind: 'seat', seat: node, newcomer };
  // First: the last approval makes it so, and whoever asks then hears of the next epoch.
  operators.known.unshift({ epoch: epoch + 1, seats: seats.with(node, newcomer) });

  const others = seats.map((_, index) => index).filter((index) => index !== node);
  const begun = () => others.map((other) => operators.begunBy(other)).filter((one) => one?.epoch === epoch + 1);
  const pause = () => new Promise<void>((resolve) => wire.after(lookEveryMs, resolve));
  const endMs = wire.nowMs() + withinMs;
  const approving = others.slice(0, seats.length - toleratedFaults(seats.length));
  let error = 'it was approved';
  while (begun().length === 0) {
    if (wire.nowMs() >= endMs) {
      return { type: 'info', error: `no node went on into epoch ${epoch + 1}: ${error}` };
    }
    const [seat] = approving;
    const outcome =
      seat === undefined
        ? null
        : await ask({ kind: 'approve', ...operators.approve(seat, epoch, change) }, askAgainMs, (result) =>
            result.kind === 'refused' ? { type: 'fail', error: result.reason } : { type: 'ok', value: result.kind },
          );
    if (outcome?.type === 'ok') {
      approving.shift();
    } else {
      error = outcome?.error ?? error;
      await pause();
    }
  }

  for (const lateMs = wire.nowMs() + othersWithinMs; begun().length < others.length && wire.nowMs() < lateMs;) {
    await pause();
  }
  // A node that is still in the first epoch would believe whoever has its keys.
  if (begun().length === others.length && operators.known.length === 2) {
    operators.giveAway();
  }
  operators.admit(node, begun()[0]!);
  return { type: 'ok', value: epoch + 1 };
}
