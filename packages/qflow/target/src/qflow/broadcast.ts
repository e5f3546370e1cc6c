import { filled, type Outcome, type PlannedOperation, unfilled } from '@qflow/core';
import type { BroadcastView, DeliveredEvent } from '@qflow/engine';
import { askAlone } from './ask-alone.ts';
import type { BroadcastQuestion, BroadcastReply, Wire } from './wire.ts';
import { outcomeOfFailure } from './wire.ts';

/** Events of one answer. */
const pageSize = 1_000;

/** Reads what one node has delivered from where it stopped, as a consumer does. */
export interface Reader {
  place: number;
}

export const isAboutBroadcast = ({ f }: PlannedOperation): boolean => f === 'publish' || f === 'deliveries';

/** Carries out an operation of the workload `broadcast` at one node. */
export function askBroadcast(
  wire: Wire,
  node: number,
  reader: Reader,
  { f, value }: PlannedOperation,
  withinMs: number,
): Promise<Outcome> {
  const ask = (question: BroadcastQuestion, signal: AbortSignal) => wire.askBroadcast(node, question, signal);

  const readOn = async (signal: AbortSignal): Promise<BroadcastReply> => {
    const events: DeliveredEvent[] = [];
    for (;;) {
      const after = reader.place + events.length;
      const reply = await ask({ broadcast: 'delivered', after, atMost: pageSize }, signal);
      if (reply.kind !== 'done') {
        return reply;
      }
      events.push(...reply.events);
      if (reply.events.length < pageSize) {
        return { kind: 'done', events };
      }
    }
  };

  return askAlone(
    wire,
    { node, withinMs },
    (signal) =>
      f === 'publish' ? ask({ broadcast: 'publish', payload: filled(String(value)) }, signal) : readOn(signal),
    (reply, name) => {
      if (reply.kind !== 'done') {
        return outcomeOfFailure(reply, name);
      }
      reader.place = reply.events.at(-1)?.place ?? reader.place;
      return { type: 'ok', value: f === 'publish' ? value : reply.events.map(told), node: name };
    },
  );
}

/** As checkers of causal order read it, with its place. */
export const told = ({ place, payload, writer, clock }: DeliveredEvent) => ({
  place,
  id: unfilled(payload),
  sender: writer,
  clock,
});

/** What a node in process answers. */
export function answerBroadcast(
  view: BroadcastView,
  question: BroadcastQuestion,
  answer: (reply: BroadcastReply) => void,
): void {
  if (question.broadcast === 'delivered') {
    answer({ kind: 'done', events: view.delivered(question.after, question.atMost).events });
    return;
  }
  view.publish(question.payload, (given) => {
    answer(
      given.outcome === 'ok'
        ? { kind: 'done', events: [] }
        : { kind: given.outcome === 'fail' ? 'refused' : 'unknown', reason: given.reason, code: given.reason },
    );
  });
}
