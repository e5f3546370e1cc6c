import { isServed, type Outcome } from '@qflow/core';
import type { Request } from '@qflow/engine';
import type { AnswerCheck } from './answer-check.ts';
import type { Reply, Wire } from './wire.ts';

/** After so long without an answer it asks the same node again, and then after twice as long each time. */
const firstTimeoutMs = 300;

const changes: ReadonlySet<Request['operation']['kind']> = new Set([
  'write',
  'compare-and-set',
  'transaction',
  'start-flow',
]);

/** Reads stay as they are: checks need their answers. */
export const isChange = ({ operation }: Request): boolean => changes.has(operation.kind);

/**
 * The wire for one request of a client that does as most programs do. It repeats the request while its first node keeps silent, and takes
 * that node's refusal for the last word. A client that always asks on would never notice a refusal that is false.
 */
export function believing(wire: Wire): Wire {
  let nodesAsked = 0;
  return {
    ...wire,
    ask(node, request, giving) {
      nodesAsked += 1;
      if (nodesAsked > 1) return wire.ask(node, request, giving);
      return new Promise<Reply>((resolve) => {
        let askings = 0;
        let cancel = (): void => undefined;
        giving.signal.addEventListener('abort', () => cancel());
        const ask = async (timeoutMs: number): Promise<void> => {
          const asking = ++askings;
          cancel = wire.after(timeoutMs, () => void ask(2 * timeoutMs));
          const reply = await wire.ask(node, request, giving);
          // The node may still take a later asking.
          if (reply.kind === 'refused' && asking < askings) return;
          cancel();
          resolve(reply.kind === 'refused' && nodesAsked === 1 ? { ...reply, forGood: true } : reply);
        };
        void ask(firstTimeoutMs);
      });
    },
  };
}

/** A node answers both twins with the proof of the one that was carried out. */
export const ofEither =
  (check: AnswerCheck, [one, other]: readonly [Request, Request]): AnswerCheck =>
  (_, result, proof) =>
    check(one, result, proof) === null ? null : check(other, result, proof);

/** The outcome of an operation that two requests of one name ask for. At most one of them is carried out. */
export function eitherOf(twins: readonly [Promise<Outcome>, Promise<Outcome>]): Promise<Outcome> {
  return new Promise((resolve) => {
    for (const twin of twins) void twin.then((outcome) => isServed(outcome) && resolve(outcome));
    void Promise.all(twins).then(([one, other]) => resolve(one.type === 'info' ? one : other));
  });
}
