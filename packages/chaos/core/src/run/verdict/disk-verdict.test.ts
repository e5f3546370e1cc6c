import { type Checker, FINAL_READS, fail, type History, inconclusive, type Json, pass } from '@qflow/checkers';
import { expect, test } from 'vitest';
import { NodeDidNotStart } from '../../cluster/starting.ts';
import { diskEvents } from '../../cluster/volumes.ts';
import { recordHistory } from '../../history/record.ts';
import type { Findings } from './findings.ts';
import { judge } from './judge.ts';

type Event = readonly [f: string, value: Readonly<Record<string, Json>>];

const renamed = { file: 'items.json', cause: 'renamed-early', bytes: 12_288, zeros: 0 };
const powerOff: Event = [diskEvents.powerOff, { keep: 'nothing', changes: 9, hits: {}, files: [renamed] }];
const corrupted: Event = [diskEvents.corrupted, { how: 'flip', files: [{ file: 'log', atByte: 7 }] }];
const repaired = (damage: string): Event => [diskEvents.repaired, { damage, refusal: 'n1 did not start' }];
const outage = { recovery: { isRecovered: false, missing: 'no write', withinMs: 1, reachedAfterMs: {} } } as const;

const failing = (category?: Checker['category'], evidence: { found: string }[] = []) => ({
  experiment: { checks: [{ name: 'check', ...(category && { category }), check: () => fail('found', evidence) }] },
});

function verdictAfter(given: readonly Event[], findings: Partial<Findings> = {}): string {
  const events = given.map(([f, value], index): History['events'][number] => {
    return {
      index,
      time: index,
      process: 'nemesis',
      type: 'info',
      phase: 'invoked',
      f,
      value: { node: 'n1', ...value },
    };
  });
  const { verdict, reason } = judge({
    experiment: { checks: [{ name: 'check', check: () => pass() }] },
    history: { events },
    ...{
      isControlRun: false,
      faults: [],
      recovery: null,
      liveness: null,
      residue: [],
      starvation: null,
      cut: undefined,
    },
    ...findings,
  });
  return `${verdict}: ${reason}`;
}

test('tells lost data, wrong data and a need for repair apart, each with its cause', () => {
  const cause = 'The power of n1 failed: `items.json` was renamed before it was synced; 12 KiB were lost';
  const failedRestart = new NodeDidNotStart({ name: 'n1', index: 0 }, 'exit code 1', 'exited');

  expect(verdictAfter([powerOff], failing('durability'))).toContain(`fail: check: lost data: found. ${cause}`);
  expect(verdictAfter([powerOff], failing('safety', [{ found: 'd1' }]))).toContain(
    `fail: check: wrong data: found. ${cause}`,
  );
  expect(verdictAfter([powerOff], { failedRestart })).toContain(`fail: starts-again: needs repair to start. ${cause}`);
  expect(verdictAfter([powerOff, repaired('zeros')])).toContain('fail: starts-again: needs repair to start');
  expect(verdictAfter([], failing('durability'))).toBe('fail: check: found');
});

test('a refusal to start or to serve is no failure while the data is corrupted', () => {
  expect(verdictAfter([corrupted, repaired('corruption')])).toMatch(/^pass/);
  expect(verdictAfter([corrupted], outage)).toMatch(/^pass/);
  expect(verdictAfter([corrupted, repaired('corruption')], outage)).toMatch(/^fail/);
  expect(verdictAfter([powerOff], outage)).toMatch(/^fail/);
});

test.each([
  ['status', '500 "bad checksum within page 7, timeout"', 'pass'],
  ['timeout', 'gave up', 'inconclusive'],
] as const)('final reads of corrupted data that end in a %s (%s) make a run %s', (cause, error, verdict) => {
  const read = { process: 0, f: 'read', key: 'k', value: null } as const;
  const history = recordHistory();
  history.startClock({ nowNs: () => 0 });
  history.faultEvent({ f: corrupted[0], phase: 'invoked', value: { node: 'n1', ...corrupted[1] } });
  history.phase(FINAL_READS);
  history.operation({ ...read, type: 'invoke' });
  history.operation({ ...read, type: 'fail', error, cause });
  const unread: Checker = { name: 'check', category: 'durability', check: () => inconclusive('nothing was read') };

  expect(verdictAfter([], { history: history.frozen(), experiment: { checks: [unread] } })).toMatch(
    new RegExp(`^${verdict}`),
  );
});

test.each(['durability', 'safety', undefined] as const)('corruption excuses no check of category %s', (category) => {
  expect(verdictAfter([corrupted], failing(category))).toMatch(/^fail: .*a flipped bit in `log` at byte 7/);
});

test('a broken test disk makes any result inconclusive', () => {
  const broken: Event = [diskEvents.broken, { reason: 'killed' }];

  for (const findings of [{}, failing('durability')]) {
    expect(verdictAfter([powerOff, broken], findings)).toBe('inconclusive: the test disk of n1 failed: killed');
  }
});
