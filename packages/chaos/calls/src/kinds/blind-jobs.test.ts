import { expect, test } from 'vitest';
import { blind } from '../testing/actors.ts';
import { simulate } from '../testing/simulate.ts';

test.each([
  ['nothing', ['failed overtaken by cancel']],
  ['status', ['held overtaken by cancel']],
  ['all', ['held overtaken by cancel']],
] as const)('a job that keeps %s of the next request', async (keeps, expected) => {
  const { cases } = await simulate('races', blind(keeps));
  const telling = cases.filter(({ fault, outcome }) => fault.startsWith('overtaken') || outcome === 'failed');

  expect(telling.map(({ outcome, fault }) => `${outcome} ${fault}`)).toEqual(expected);
});
