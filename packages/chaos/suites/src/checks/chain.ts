// Checks of the blocks that honest nodes have finalised, as the node events `finalized` and `accusation` tell them.
import { type Checker, fail, type History, inconclusive, isFaultEvent, isNodeEvent, pass } from '@qflow/checkers';
import { harmWindows } from '@qflow/core';

/** A block is read this long after it was finalised, at most. */
const READ_WITHIN_NS = 1e9;
/** A pipelined protocol may finalise so many more blocks with the votes that it has already. */
const BLOCKS_IN_FLIGHT = 3;

export const reportsOf = ({ events }: History, kind: 'finalized' | 'accusation') =>
  events.filter(isNodeEvent).filter(({ event, honest }) => honest && event === kind);

/** The first report of a block that needed new votes within a time. Default for `nodes`: all. */
export function newBlockIn(history: History, fromNs: number, toNs: number, nodes?: readonly string[]) {
  const blocks = reportsOf(history, 'finalized');
  const before = blocks.filter(({ time }) => time <= fromNs + READ_WITHIN_NS);
  const known = before.reduce((most, { value }) => Math.max(most, Object(value).height), 0);
  return blocks.find(
    ({ node, time, value }) =>
      time < toNs && Object(value).height > known + BLOCKS_IN_FLIGHT && nodes?.includes(node) !== false,
  );
}

/** The faults after which a node may have signed contradictory messages. */
const contradicting = ['processes.twin', 'disks.restore', 'disks.wipe'];

/** Evidence against a node counts as true once a fault has given it a twin, an old disk or an empty one. */
export function accusesNoHonestNode(): Checker {
  return {
    name: 'accuses-no-honest-node',
    meaning: 'The chain holds evidence of misbehaviour only against nodes that have had a twin, or have lost data.',
    category: 'safety',
    advice:
      'An honest node was accused. Check that it stores each vote before it sends it, and that evidence is verified before a block takes it in.',
    isFinalOnceFailed: true,
    reads: ['signer'],

    check(history) {
      const faults = history.events.filter(isFaultEvent).filter(({ f }) => contradicting.includes(f));
      const evidence = reportsOf(history, 'accusation');
      for (const report of evidence) {
        const { accused, key, height } = Object(report.value);
        if (accused === null)
          return inconclusive(`block ${height} accuses the key ${key}, which "signer" gave for no node`);
        if (faults.some(({ index, value }) => index < report.index && Object(value).node === accused)) continue;
        return fail(`block ${height} of ${report.node} holds evidence against ${accused}, which is honest`, [
          { ...report },
        ]);
      }
      return pass();
    },
  };
}

/** Judges the times in which more than `tolerance` nodes are faulty at once. */
export function finalizesOnlyWithQuorum({ tolerance }: { readonly tolerance: number }): Checker {
  return {
    name: 'finalizes-only-with-quorum',
    meaning: 'While more members are faulty than the system tolerates, no new block becomes final.',
    category: 'safety',
    advice:
      'Blocks became final without a quorum of members. Check that only the votes of members count, and each only once.',
    reads: ['finalized'],
    tolerating: (nodes) => finalizesOnlyWithQuorum({ tolerance: nodes }),

    check(history) {
      const windows = harmWindows(history).filter(({ harmed }) => harmed.size > tolerance);
      if (windows.length === 0) return inconclusive(`never were more than ${tolerance} nodes faulty at once`);
      for (const { fromNs, toNs, harmed, faultEvent } of windows) {
        const block = newBlockIn(history, fromNs, toNs);
        if (block === undefined) continue;
        const what = `${block.node} finalised block ${Object(block.value).height} with ${harmed.size} members down`;
        return fail(what, [{ ...faultEvent }, { ...block }]);
      }
      // A chain that is too slow to show growth in so short a time could not have failed.
      const longestNs = Math.max(...windows.map(({ fromNs, toNs }) => toNs - fromNs));
      const couldGrow = reportsOf(history, 'finalized').some(({ time }) => newBlockIn(history, time, time + longestNs));
      return couldGrow ? pass() : inconclusive('the chain grows too slowly to tell; a longer --duration helps');
    },
  };
}

/** Judges the blocks that become final later than `withinMs` after the first evidence against a node. */
export function excludesAccused({ withinMs }: { readonly withinMs: number }): Checker {
  return {
    name: 'excludes-accused',
    meaning: 'Soon after the first evidence against a node, no block holds its signature any more.',
    category: 'safety',
    advice:
      'A node kept its vote after its misbehaviour was proved (promises.quarantine). Check how the application acts on evidence.',
    reads: ['signer'],

    check(history) {
      const evidence = reportsOf(history, 'accusation');
      if (evidence.length === 0) return inconclusive('no block holds evidence against a node');
      for (const [accused, [first]] of Map.groupBy(evidence, ({ value }) => Object(value).accused)) {
        const deadlineNs = first!.time + withinMs * 1e6;
        // A node that catches up reports old blocks late.
        const since = newBlockIn(history, deadlineNs, Infinity);
        const later = reportsOf(history, 'finalized').filter(
          ({ value }) => Object(value).height >= Object(since?.value).height,
        );
        if (!later.some(({ value }) => Object(value).signers?.length > 0))
          return inconclusive(
            `no block with signers was read after the time to exclude ${accused}; "chain" needs "signersAt"`,
          );
        const signed = later.find(({ value }) => Object(value).signers?.includes(accused));
        if (signed === undefined) continue;
        const what = `block ${Object(signed.value).height} holds a signature of ${accused}, over ${withinMs} ms after the evidence against it`;
        return fail(what, [{ ...first! }, { ...signed }]);
      }
      return pass();
    },
  };
}
