import { type Checker, causalOrder, isNodeEvent } from '@qflow/checkers';

/** Causal order in which the only causes of an event are the earlier events of its publisher. Reads node events `delivered`. */
export function fifoOrder(): Checker {
  const causal = causalOrder();
  return {
    ...causal,
    name: 'fifo-order',
    meaning: 'Every node delivers the events of each publisher once, and in the order of their publishing.',
    advice:
      'The events of one publisher overtook each other (promises.broadcast). A node has to hold an event back until it has delivered the earlier ones of that publisher.',
    check: ({ events }) =>
      causal.check({
        events: events.map((event) => {
          if (!isNodeEvent(event) || event.event !== 'delivered') return event;
          const { id, sender, clock } = Object(event.value);
          return { ...event, value: { id, sender, clock: { [sender]: clock[sender] } } };
        }),
      }),
  };
}
