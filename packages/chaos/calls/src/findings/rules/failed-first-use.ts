import { senders } from '../../cases/violation.ts';
import { operationsOf } from '../occurrence.ts';
import type { Rule } from './rule.ts';

export const failedFirstUse: Rule<'failed-first-use'> = {
  check: 'serial-order',
  title: ({ race }) => `${race} fails a request over its set-up`,
  sentence: ({ sender, status }) =>
    `${senders[sender]} got ${status || 'a broken connection'}, although one after the other both succeed`,
  cure: 'Set up at the start, or let each request wait for one set-up under a lock. Take "exists already" for a success.',
  traits: operationsOf,
};
