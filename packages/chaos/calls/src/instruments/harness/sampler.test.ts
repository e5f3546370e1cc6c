import { caseEvents, type LeftOut, valuesOfEvents } from '@qflow/core';
import { expect, test } from 'vitest';
import { charge, simulate } from '../../testing/simulate.ts';
import type { Entry } from './entry.ts';
import type { Instruments } from './instruments.ts';
import { Sampler } from './sampler.ts';

test('the result names a column that is masked since the read changes it', async () => {
  const { history, rules } = await simulate('races', {
    card: ({ db }) => db.insert('cards', { cents: 100, views: 0 }),
    spend: charge,
    async read({ db, id }) {
      await db.update('cards', id, ({ views }) => ({ views: views + 1 }));
      return db.select('cards', id);
    },
  });
  const leftOut = valuesOfEvents<LeftOut>(history, caseEvents.leftOut).map(({ what }) => what);

  expect([rules, leftOut.filter((what) => what.startsWith('the column'))]).toEqual([[], ['the column cards.views']]);
});

test('the mirror of a duplicate has each reply and each trace in the other lane, and takes no run', () => {
  const sampler = new Sampler({ application: { requests: {} } } as Instruments);
  const entry = { name: 'spend' } as Entry;
  const response = (lane: string) => ({
    kind: 'read',
    subject: `the response to spend ${lane}`,
    owner: '',
    fields: new Map(),
  });
  const sample = { facts: [], replies: [{ code: 200 }, { code: 409 }], traces: [[{ id: 1 }], []] };
  const samples = [{ ...sample, responses: [response('A')] }];

  const mirror = sampler.mirror({ scenario: { entries: [entry, entry] }, order: [0, 1], samples } as never);

  expect(mirror).toMatchObject({
    order: [1, 0],
    samples: [{ replies: [{ code: 409 }, { code: 200 }], traces: [[], [{ id: 1 }]], responses: [response('B')] }],
  });
});
