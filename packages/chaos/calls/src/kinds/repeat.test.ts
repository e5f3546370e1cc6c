import { describe, expect, test } from 'vitest';
import { charge, simulate } from '../testing/simulate.ts';

async function outcomeOf(bug: boolean): Promise<string | undefined> {
  const { cases } = await simulate('calls', {
    operation: { retried: true },
    spend: ({ db, id, value }) =>
      db.transaction(async () => {
        if ((await db.insert('seen', { id: value })) || bug) await charge({ db, id });
      }),
  });
  return cases.find(({ call }) => call === 'the request, sent twice')?.outcome;
}

describe('a request that clients retry, and that counts each repeat', () => {
  test('fails', async () => expect(await outcomeOf(true)).toBe('failed'));
  test('has a twin that passes', async () => expect(await outcomeOf(false)).toBe('held'));
});
