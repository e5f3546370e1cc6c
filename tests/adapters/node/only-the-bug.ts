import { expect } from 'vitest';
import type { copyOf } from '../project.ts';
import { endpoint } from './shop.ts';

type Ran = Awaited<ReturnType<ReturnType<typeof copyOf>['run']>>;

/** For a run of the shop's two tests. @param failed the names of further tests, which fail by themselves */
export function expectOnlyTheBug(ran: Ran, failed: readonly string[] = []): void {
  const { status, said, tests, endpoints, failures, failedInWorkers } = ran;
  expect({ status, tests }, said).toEqual({ status: 1, tests: { passed: 2, failed, runs: 1 } });
  expect(endpoints, said).toEqual({
    [endpoint('spend')]: 'failed',
    [endpoint('redeem')]: expect.stringMatching(/passed|failed/),
  });
  // The twin may only fail as the partner of the bug.
  for (const one of failures) expect(one.endpoints, said).toContain(endpoint('spend'));
  expect(failedInWorkers, said).toEqual([]);
}
