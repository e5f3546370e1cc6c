import type { Client } from '@qflow/core';
import type { Sender } from '../http/sender.ts';
import type { Application } from './application.ts';
import { itemClient } from './client.ts';
import type { WholeOutcome } from './single.ts';
import { Written } from './written.ts';

/** The client of items, which also serves `sendSingle`. */
export function withSingleRequests(application: Application, written: Written, sender: Sender): Client {
  const client = itemClient(application, written, sender);
  return {
    async apply(planned, withinMs): Promise<WholeOutcome> {
      const { item, sent: value, write } = Object(planned.value);
      if (item === undefined) return client.apply(planned, withinMs);
      const own = new Written(written.seed);
      const copy = Object.assign(own.begin(planned.key!), structuredClone(item));
      let text = '';
      const send: Sender['send'] = async (...request) => {
        const sent = await sender.send(...request);
        if (sent.answer.came === 'answer') text = sent.answer.text;
        return sent;
      };
      // A race may vary the text of an operation's write.
      const operations = application.operations.map((one) => (one.name === planned.f ? { ...one, write } : one));
      const outcome = await itemClient({ ...application, operations }, own, { ...sender, send }).apply(
        { ...planned, value },
        withinMs,
      );
      return { ...outcome, text, item: copy };
    },
    close: () => client.close(),
  };
}
