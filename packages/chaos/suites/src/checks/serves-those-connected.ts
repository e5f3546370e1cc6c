import { type Checker, fail, inconclusive, type OperationEvent, operations, pass } from '@qflow/checkers';
import { injectionWindows, isWithin, MISMATCH } from '@qflow/core';

export interface ServesThoseConnectedOptions {
  /**
   * Of what was asked of each node that can take nobody new, the share that it has to answer itself, as against before: others may
   * help out, and in some systems one node answers for all.
   */
  readonly share: number;
  /** What keeps newcomers away. Default: that it may open no more files. */
  readonly under?: keyof typeof undoneBy;
}

/** The fault events that undo each fault. */
const undoneBy = { 'few-descriptors': 'resources.restore', 'hold-connections': 'resources.let-go' } as const;

/** Fewer operations say nothing. */
const leastAsked = 10;

/**
 * A node that can take nobody new still serves the clients that are connected.
 *
 * Reads the fault events of the fault (proved) and of its undo, and which node answered what was asked of it, before and meanwhile.
 */
export function servesThoseConnected({ share, under = 'few-descriptors' }: ServesThoseConnectedOptions): Checker {
  return {
    name: 'serves-those-connected',
    meaning: 'A node that accepts no new connection still serves the clients that are connected.',
    category: 'liveness',
    advice:
      'A node at its limit stopped serving its connected clients. Keep its connection limit well below its limit of open files, so that descriptors remain for peers and storage. A failed accept must not end other work.',

    check(history) {
      const all = operations(history);
      const ofNode = (
        node: string,
        among: (invocation: OperationEvent) => boolean,
        byNs = Number.POSITIVE_INFINITY,
      ) => {
        const asked = all.filter(({ invocation }) => invocation.node === node && among(invocation));
        const answered = asked.filter(
          ({ completion }) => completion?.node === node && completion.time < byNs && isAnswer(completion),
        );
        return { asked: asked.length, answered: answered.length };
      };
      const served = injectionWindows(history, under, undoneBy[under]).map((window) => {
        const before = ofNode(window.node, ({ time }) => time < window.proved.time);
        const usual = before.asked < leastAsked ? 1 : before.answered / before.asked;
        // A server that idle connections block responds to its backlog once they close.
        const byNs = under === 'hold-connections' ? window.toNs : undefined;
        return { node: window.node, ...ofNode(window.node, (invocation) => isWithin(window, invocation), byNs), usual };
      });
      const judged = served.filter(({ asked }) => asked >= leastAsked);
      const short = judged.find(({ asked, answered, usual }) => answered < share * usual * asked);
      if (short !== undefined) {
        const { node, asked, answered } = short;
        return fail(`${node} answered ${answered} of ${asked} operations of those who were connected`, [short]);
      }
      return judged.length > 0
        ? pass(served)
        : inconclusive('too few requests went to a node that accepted no new connection');
    },
  };
}

/** It was carried out, be it that an expectation did not hold. */
const isAnswer = ({ type, error }: OperationEvent): boolean => type === 'ok' || error === MISMATCH;
