import { type History, isNodeEvent, type NodeEvent } from '@qflow/checkers';
import { field } from '../field.ts';

/** One node's time in one view. */
export interface Stay {
  readonly node: string;
  readonly view: number;
  readonly leader: string;
  /** How the view began: `started` where a life of the node did. */
  readonly began: unknown;
  readonly enteredNs: number;
  /** When it came into another view, or began another life; null when it never did. */
  readonly leftNs: number | null;
  /** Whether it left through a certified block. */
  readonly cameToBlock: boolean;
  /** When the link to the leader was lost; null where it never was before the node left, or gave the view up. */
  readonly linkLostNs: number | null;
  /** Whether it has been started again, and had no link to the leader yet when it came. */
  readonly isUnlinked: boolean;
  /** Its own vote to give the view up. */
  readonly gaveUp: {
    readonly atNs: number;
    /** Null where the view ended otherwise before the node could say why. */
    readonly why: 'timeout' | 'suspicion' | null;
  } | null;
}

/** Kinds of events that `staysOf` reads. */
export const readsOfStays = ['view-entered', 'view-change', 'vote', 'peer-connected', 'peer-disconnected'] as const;

/**
 * Every stay of every honest node, each node's in their order. Reads what nodes say of themselves, in the order in which
 * they said it: `view-entered`, `view-change`, `vote`, `peer-connected`, `peer-disconnected`.
 */
export function staysOf({ events }: History): readonly Stay[] {
  const saidBy = new Map<string, NodeEvent[]>();
  for (const event of events.filter(isNodeEvent).filter(({ honest }) => honest)) {
    const own = saidBy.get(event.node);
    if (own === undefined) saidBy.set(event.node, [event]);
    else own.push(event);
  }
  return [...saidBy].flatMap(([node, said]) =>
    staysOfNode(
      node,
      said.toSorted((one, other) => one.time - other.time),
    ),
  );
}

function staysOfNode(node: string, said: readonly NodeEvent[]): readonly Stay[] {
  const stays: Stay[] = [];
  const lost = new Set<string>();
  let linkedSinceRestart: Set<string> | undefined;
  let stay: Stay | undefined;
  for (const event of said) {
    const { time } = event;
    switch (event.event) {
      case 'view-entered': {
        const began = field(event, 'why');
        if (stay !== undefined) stays.push({ ...stay, leftNs: time, cameToBlock: began === 'notarized' });
        // Its links are made anew in each life.
        if (began === 'started') lost.clear();
        if (began === 'started' && stay !== undefined) linkedSinceRestart = new Set([node]);
        const leader = nameOf(field(event, 'leader'));
        stay = {
          node,
          view: Number(field(event, 'view')),
          leader,
          began,
          enteredNs: time,
          leftNs: null,
          cameToBlock: false,
          linkLostNs: lost.has(leader) ? time : null,
          isUnlinked: linkedSinceRestart?.has(leader) === false,
          gaveUp: null,
        };
        break;
      }
      case 'vote':
        if (stay !== undefined && field(event, 'kind') === 'nullify' && field(event, 'view') === stay.view) {
          stay = { ...stay, gaveUp: { atNs: time, why: null } };
        }
        break;
      case 'view-change':
        // Said as the view after it is entered, of the one before.
        if (stay?.gaveUp != null) stay = { ...stay, gaveUp: { ...stay.gaveUp, why: whyOf(field(event, 'why')) } };
        break;
      case 'peer-disconnected':
        lost.add(nameOf(field(event, 'peer')));
        if (stay?.gaveUp === null && lost.has(stay.leader)) stay = { ...stay, linkLostNs: stay.linkLostNs ?? time };
        break;
      case 'peer-connected':
        lost.delete(nameOf(field(event, 'peer')));
        linkedSinceRestart?.add(nameOf(field(event, 'peer')));
        if (stay?.gaveUp === null && !lost.has(stay.leader)) stay = { ...stay, linkLostNs: null };
        break;
    }
  }
  return stay === undefined ? stays : [...stays, stay];
}

const whyOf = (why: unknown): 'timeout' | 'suspicion' | null => (why === 'timeout' || why === 'suspicion' ? why : null);

/** Nodes speak of each other by index. */
const nameOf = (index: unknown): string => `n${Number(index) + 1}`;
