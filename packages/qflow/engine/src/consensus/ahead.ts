import type { NodeIndex } from '@qflow/ports';
import type { Effect } from './effects.ts';
import type { Ahead } from './messages.ts';
import type { Vote } from './vote.ts';

/** What a step wants done, in the order in which it can be. */
export interface Parts<State> {
  /** Waits for no disk: it follows from what a quorum said, and the others could tell this node that again. */
  readonly atOnce: readonly Effect<State>[];
  /** From the first promise of this node on. */
  readonly onceDurable: readonly Effect<State>[];
}

export function partsOf<State>(effects: readonly Effect<State>[]): Parts<State> {
  const first = effects.findIndex(isPromise);
  if (first <= 0) {
    return first < 0 ? { atOnce: effects, onceDurable: [] } : { atOnce: [], onceDurable: effects };
  }
  return { atOnce: effects.slice(0, first), onceDurable: effects.slice(first) };
}

function isPromise<State>(effect: Effect<State>): boolean {
  switch (effect.type) {
    case 'persist':
      return effect.record.type !== 'certificate';
    case 'keep-manifest':
    case 'keep-piece':
    case 'keep-whole':
    case 'compact':
      return true;
    default:
      return false;
  }
}

/** A block that leaves before its proposer's vote is durable. */
export interface LeavingAhead<State> {
  readonly message: Ahead;
  /** Told before it leaves. */
  readonly told: readonly Effect<State>[];
  /** What is left to do: the vote follows. */
  readonly left: readonly Effect<State>[];
}

/** A block says nothing that its proposer could regret: only the vote for it has to be durable. Null: none may leave. */
export function leavingAhead<State>(
  effects: readonly Effect<State>[],
  peers: readonly NodeIndex[],
): LeavingAhead<State> | null {
  const proposal = effects.find((effect) => effect.type === 'broadcast-proposal');
  if (proposal === undefined || peers.length === 0) {
    return null;
  }
  const { block, vote, justify } = proposal.message;
  // A certificate may hold a share that this node has just signed. After a crash, the node could sign the opposite.
  const isInCertificate = ({ kind, view }: Vote): boolean =>
    justify.some((certificate) => certificate.kind === kind && certificate.view === view);
  if (effects.some((one) => one.type === 'persist' && one.record.type === 'vote' && isInCertificate(one.record.vote))) {
    return null;
  }
  const isTold = (effect: Effect<State>): boolean => effect.type === 'trace' && effect.event === 'proposed';
  const votes = peers.map((peer): Effect<State> => ({ type: 'send', to: peer, message: { type: 'vote', vote } }));
  return {
    message: { type: 'ahead', block, justify },
    told: effects.filter(isTold),
    left: effects.flatMap((effect) => (effect === proposal ? votes : isTold(effect) ? [] : [effect])),
  };
}
