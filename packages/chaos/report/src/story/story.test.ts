import { readFileSync } from 'node:fs';
import { type ExperimentResult, resultSchema } from '@qflow/core';
import { expect, test } from 'vitest';
import { storyLines } from '../console/story.ts';
import { detailsOf } from '../details.ts';
import { harmIn, harmInAll, sinceHarm } from './harm.ts';
import { stepsIn } from './steps.ts';
import { storyOf } from './story.ts';

const fixture = (name: string): ExperimentResult =>
  detailsOf(
    resultSchema.parse(JSON.parse(readFileSync(new URL(`../../fixtures/${name}.json`, import.meta.url), 'utf8'))),
  )[0]!;
const staleRead = fixture('stale-read');
const [cut] = staleRead.faults;

test('a stale read is told as harm, what clients saw, and what came back', () => {
  const { breaches, ...story } = storyOf(staleRead);

  expect(story).toEqual({
    done: 'Network cut 3 times.',
    seen: 'n6 answered "v194" for r1 23.4 ms after n7 had confirmed "v198" (1.98 s after the network was cut).',
    after: 'Served again 24.1 ms after the last healing; all was as before 500 ms after it.',
  });
  expect(breaches.map(({ check }) => check.name)).toEqual(['linearizable', 'refuses-without-quorum']);
});

test('a read that the checker has blamed keeps the words of the checker', () => {
  const [check] = staleRead.checks.filter(({ name }) => name === 'linearizable');
  const blamed = {
    ...check!,
    reason: 'the read found "v194", which nobody wrote',
    evidence: check!.evidence.toReversed(),
  };

  expect(storyOf({ ...staleRead, checks: [blamed] }).seen).toContain('which nobody wrote');
});

const breaking = (
  name: string,
  reason: string,
  evidence: ExperimentResult['checks'][number]['evidence'],
): ExperimentResult => ({
  ...staleRead,
  checks: [{ name, verdict: 'fail', reason, evidence }],
});

test('a system that never came back says so, with who was missing', () => {
  const detail = {
    ...breaking('recovered', 'after "crash" proved nothing was served in 30000.0 ms, allowed are 3000 ms', [
      { process: 'nemesis', f: 'crash', phase: 'proved', value: { nodes: ['n7'] }, time: 3e9 },
    ]),
    faults: [{ ...cut!, fault: 'crash', wording: { nodes: 'killed' } }],
    liveness: {
      ...staleRead.liveness!,
      madeProgress: false,
      firstServedAfterMs: null,
      could: false,
      alive: ['n1', 'n2', 'n3'],
    },
  };

  expect(storyOf(detail)).toMatchObject({
    seen: 'After n7 was killed nothing was served in 30 s, allowed are 3 s.',
    after: 'Nothing was served in the 10 s after the last healing: only 3 of 7 nodes were alive, 5 are needed.',
  });
});

test('times of a result that does not say when its clock began are told by nobody', () => {
  const { startNs, ...old } = staleRead;

  expect(stepsIn(staleRead.checks[0]!, { ...old, fingerprint: null })).toEqual([]);
  expect(stepsIn(staleRead.checks[0]!, { fingerprint: null, startNs: 4e9 })[0]).toMatchObject({
    node: 'n7',
    text: 'confirmed "v198" for r1',
    fromMs: 44.334459,
  });
});

test('harm is counted by nodes or by times, and only where it was proved', () => {
  const killed = (...nodes: string[]) => ({ ...cut!, fault: 'crash', wording: { nodes: 'killed' }, nodes });
  const unproved = { ...killed('n5'), proof: { proved: false, reason: 'it ran' } };

  expect(harmIn({ clusterSize: 7, faults: [killed('n1', 'n2'), killed('n2'), unproved, cut!] })).toEqual([
    '2 of 7 nodes killed, 3 times in all',
    'network cut',
  ]);
  expect(harmIn({ clusterSize: 1, faults: [killed('n1')] })).toEqual(['the only node killed']);
  expect(harmInAll([{ faults: [killed('n1', 'n2'), cut!] }, { faults: [cut!] }])).toEqual([
    '2 nodes killed',
    'network cut twice',
  ]);
});

test('a moment is told by the harm before it, and never as unharmed where a node had stopped itself', () => {
  const armed = { ...cut!, asked: { when: { event: 'proposed' } } };

  expect(sinceHarm(2_000, [cut!])).toBe('before any fault');
  expect(sinceHarm(2_000, [armed])).toBe('84.3 ms before the network was cut');
  expect(sinceHarm(6_000, [cut!])).toBe('3.92 s after the network was cut, and healed since');
});

test('a stored result without wording is told by its descriptions', () => {
  const { wording, ...stored } = cut!;

  expect(harmIn({ clusterSize: 7, faults: [stored] })).toEqual([stored.description]);
  expect(sinceHarm(3_000, [stored])).toContain(`after "${stored.description}"`);
});

test('the name of a service keeps its case at the start of a sentence', () => {
  const faults = [{ ...cut!, fault: 'crash', wording: { nodes: 'killed' }, nodes: ['db'] }];

  expect(storyOf({ ...staleRead, faults }).done).toMatch(/^db killed/);
});

const exitAt = (seconds: number) => ({
  ...breaking('lives', 'web exited by itself', [
    { type: 'event', node: 'web', event: 'process-exited', time: seconds * 1e9 },
  ]),
  faults: [cut!],
});

test('an exit before the first fault says that no fault was needed', () => {
  expect(storyOf(exitAt(1)).seen).toBe(
    'web exited by itself. No fault was needed: this happened before the first one.',
  );
  expect(storyOf(exitAt(3)).seen).toBe('web exited by itself (916 ms after the network was cut).');
});

test('a fault that was not verified may still have been needed', () => {
  const faults = [{ ...cut!, proof: { proved: false } }];

  expect(storyOf({ ...exitAt(3), faults }).seen).not.toContain('No fault was needed');
});

test('the time of a restart is told beside the time after it', () => {
  const faults = [{ ...cut!, nodes: ['web'], isRestarted: true as const, removalAtMs: 3_000, healedAtMs: 5_100 }];

  expect(storyOf({ ...staleRead, faults }).after).toMatch(/^web took 2.1 s to restart; served again 24.1 ms after/);
});

test('each failed check has its own sentence and cure', () => {
  const failed = (name: string, advice: string) => ({
    name,
    verdict: 'fail' as const,
    reason: `${name} broke`,
    advice,
    evidence: [],
  });
  const checks = [failed('recovers', 'Reconnect.'), failed('invariant', 'Look for a race.')];

  expect(
    checks.map((check) => storyLines({ ...staleRead, checks }, check).filter((line) => /^(seen|cure)/.test(line))),
  ).toEqual([
    ['seen:  Recovers broke.', 'cure:  Reconnect.'],
    ['seen:  Invariant broke.', 'cure:  Look for a race.'],
  ]);
});

test('a moment is told by the signal, where that came after the start of the injection', () => {
  const killed = { ...cut!, wording: { nodes: 'killed' }, nodes: ['db'], injectedAtMs: 2_000, signalAtMs: 2_100 };

  expect(sinceHarm(2_010, [killed])).toBe('90 ms before db was killed');
  expect(sinceHarm(2_140, [killed])).toBe('40 ms after db was killed');
});

test('the story of an exit leaves out the path of its log', () => {
  const output = [{ lines: ['gone'], file: '/logs/n1.err' }];
  const exit = { node: 'n1', event: 'process-exited', value: { output }, time: 3e9 };
  const { seen } = storyOf(breaking('other', 'n1 exited by itself; it said "gone" (/logs/n1.err)', [exit]));

  expect(seen).toMatch(/^n1 exited by itself; it said "gone"/);
  expect(seen).not.toContain('n1.err');
});

test('a failed recovery keeps its hint, and leaves the stall to the last sentence', () => {
  const summary = 'made no progress within 3000 ms of the last heal';
  const reason = `nothing was served; the system ${summary} (promises.within sets this bound)`;

  expect(storyOf(breaking('recovers', reason, [{ madeProgress: false, summary }])).seen).toBe(
    'Nothing was served (promises.within sets this bound).',
  );
});

test('the failed check of a store has its cure too', () => {
  const check = staleRead.checks.find(({ name }) => name === 'linearizable')!;

  expect(storyLines(staleRead, check)).toContain(`cure:  ${check.advice}`);
});
