import { caseEvents, recordHistory } from '@qflow/core';
import { expect, test } from 'vitest';
import { isOfPart } from '../plan/selection.ts';
import { endpointsTested } from './checks.ts';

const passed = { outcome: 'passed' };
const untested = { outcome: 'untested' };
const known = { ...untested, isKnown: true };
const skipped = (cause: string) => ({ outcome: 'skipped', cause });
const otherPart = [0, 1]
  .map((index) => ({ index, count: 2 }))
  .find((part) => !isOfPart({ suites: [], part }, 'POST /0'))!;

test.each([
  ['an untested endpoint', 'inconclusive', [passed, untested], {}],
  ['one that the baseline file names', 'pass', [passed, known], {}],
  ['one that time has left out', 'pass', [passed, skipped('no-time')], {}],
  ['no tested endpoint', 'inconclusive', [known, skipped('skip')], {}],
  ['no case', 'inconclusive', [skipped('no-case')], {}],
  ['only faults in a bounded run', 'pass', [{ ...skipped('no-race'), cases: 2 }], {}],
  ['an empty shard', 'pass', [skipped('not-selected')], { part: otherPart }],
  [
    'a shard whose pattern matches nothing',
    'inconclusive',
    [skipped('not-selected')],
    { part: otherPart, patterns: ['PUT *'] },
  ],
])('with %s the coverage is: %s', (_, verdict, endpoints, selection) => {
  const history = recordHistory();
  history.startClock({ nowNs: () => 0 });
  for (const [place, one] of endpoints.entries()) {
    const value = { name: `POST /${place}`, requests: 1, ...one };
    history.nodeEvent({ node: 'server', event: caseEvents.endpoint, value, honest: true, time: 0 });
  }

  expect(endpointsTested({ suites: [], ...selection }).check(history.frozen()).verdict).toBe(verdict);
});
