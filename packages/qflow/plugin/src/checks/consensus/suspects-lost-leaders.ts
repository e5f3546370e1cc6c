import { type Checker, type Evidence, fail, type History, inconclusive, isNodeEvent, pass } from '@qflow/checkers';
import { field } from '../field.ts';
import { readsOfStays, type Stay, staysOf } from './views.ts';

/**
 * Judged of leaders that stopped themselves at `proposed`: nobody has their proposal, so a lost link alone is reason
 * enough. What decides is the order in which a node says things, however fast it is: one that is idle while the link
 * is lost gives up at the first request, and whoever has its time-out come first does so before the link is lost,
 * which says nothing here. Reads `armed-stop` and `proposed`, and what `staysOf` does.
 */
export function suspectsLostLeaders(): Checker {
  return {
    name: 'suspects-lost-leaders',
    meaning: 'A node that loses its link to the leader gives that leader up at once, without waiting for a time-out.',
    category: 'performance',
    reads: [...readsOfStays, 'armed-stop', 'proposed'],

    check(history) {
      const unheard = unheardProposals(history);
      const measured: Evidence[] = [];
      for (const stay of staysOf(history)) {
        const { node, view, leader, gaveUp, linkLostNs } = stay;
        if (gaveUp === null || gaveUp.why === null || linkLostNs === null) continue;
        if (!unheard.some((proposal) => proposal.leader === leader && proposal.view === view)) continue;
        if (gaveUp.why === 'timeout') {
          return fail(
            `${node} had lost its link to ${leader} in view ${view}, and waited for the time-out all the same`,
            [evidenceOf(stay)],
          );
        }
        measured.push(evidenceOf(stay));
      }
      return measured.length > 0
        ? pass(measured)
        : inconclusive('nobody gave up a leader whose link was lost before its proposal was heard of');
    },
  };
}

/**
 * Proposals that were stored and not sent: their leaders stopped themselves right then. Whoever votes for one has it all the same: from
 * a leader that went on for a moment before it died.
 */
function unheardProposals({ events }: History): readonly { readonly leader: string; readonly view: number }[] {
  const said = events.filter(isNodeEvent).toSorted((one, other) => one.time - other.time);
  return said.flatMap((stop, place) => {
    if (stop.event !== 'armed-stop' || field(stop, 'event') !== 'proposed') return [];
    const proposed = said.slice(0, place).findLast(({ node, event }) => node === stop.node && event === 'proposed');
    const view = proposed === undefined ? null : field(proposed, 'view');
    const isHeardOf = said.some((vote) => {
      return (
        vote.event === 'vote' &&
        field(vote, 'kind') === 'notarize' &&
        field(vote, 'view') === view &&
        vote.node !== stop.node
      );
    });
    return view === null || isHeardOf ? [] : [{ leader: stop.node, view: Number(view) }];
  });
}

const evidenceOf = ({ node, view, leader, enteredNs, linkLostNs, gaveUp }: Stay): Evidence => ({
  node,
  view,
  leader,
  why: gaveUp?.why ?? null,
  linkLostAfterMs: linkLostNs === null ? null : (linkLostNs - enteredNs) / 1e6,
  gaveUpAfterMs: gaveUp === null ? null : (gaveUp.atNs - enteredNs) / 1e6,
});
