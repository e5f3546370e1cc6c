import { describe, expect, test } from 'vitest';
import { blind } from '../testing/actors.ts';
import { simulate } from '../testing/simulate.ts';

async function outcomesOf(keeps: Parameters<typeof blind>[0]): Promise<readonly string[]> {
  const { cases } = await simulate('races', blind(keeps));
  const telling = cases.filter(({ fault, outcome }) => fault.startsWith('overtaken') || outcome === 'failed');
  return telling.map(({ outcome, fault }) => `${outcome} ${fault}`);
}

describe('a job that keeps nothing of the next request', () => {
  test('fails', async () => expect(await outcomesOf('nothing')).toEqual(['failed overtaken by cancel']));

  test.each(['status', 'all'] as const)('has a twin that keeps %s, and passes', async (keeps) => {
    expect(await outcomesOf(keeps)).toEqual(['held overtaken by cancel']);
  });
});
