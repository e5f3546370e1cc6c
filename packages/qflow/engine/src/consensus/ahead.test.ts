import { expect, test } from 'vitest';
import { leavingAhead } from './ahead.ts';
import type { Effect } from './effects.ts';

const stores = (kind: string, view: number) => ({ type: 'persist', record: { type: 'vote', vote: { kind, view } } });

test.each([
  ['finalize', 'notarize', true],
  ['notarize', 'notarize', false],
  ['nullify', 'nullify', false],
])(
  'a leader has yet to store its vote to %s the last view, and shows a certificate to %s it',
  (voted, kind, leaves) => {
    const message = { block: {}, vote: { kind: 'notarize', view: 8 }, justify: [{ kind, view: 7 }] };
    const effects = [stores(voted, 7), stores('notarize', 8), { type: 'broadcast-proposal', message }];

    expect(leavingAhead(effects as Effect<unknown>[], [1, 2, 3]) !== null).toBe(leaves);
  },
);
