import { senders } from '../../cases/violation.ts';
import { faultedCallOf, operationsOf } from '../occurrence.ts';
import { atEach, pieceOf } from '../pieces.ts';
import type { Rule } from './rule.ts';

export const hang: Rule<'hang'> = {
  check: 'serves-again',
  title: ({ who, failure }) => `${who} never responds when ${failure}`,
  sentence: ({ sender }) => `${senders[sender]} got no response`,
  cure: 'Respond on every error path, and give each wait for a call, a lock or a connection a timeout.',
  traits: (occurrence) => [...operationsOf(occurrence), faultedCallOf(occurrence)?.dependency ?? ''],
  damage: (occurrence) => atEach(occurrence, pieceOf(occurrence, { service: faultedCallOf(occurrence)?.dependency })),
  ofCommand: ({ who, failure }) => ({
    sentence: 'this run or the next does not end',
    title: `${who} never ends when ${failure}`,
    cure: 'Close all connections after an error too, and give each call a timeout.',
  }),
  needsRestart: true,
};
