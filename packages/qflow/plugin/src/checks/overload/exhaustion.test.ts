import { nodesSurvive, servesThoseConnected } from '@qflow/suites';
import { type At, end, faultEvent, historyAt, invoke, said } from '@qflow/testkit';
import { describe, expect, test } from 'vitest';
import { silentWhileFull } from '../storage/silent-while-full.ts';
import { shedsInTime } from './sheds-in-time.ts';

describe('silent-while-full', () => {
  const proved: At = [10, faultEvent('full-disk', 'proved', { nodes: ['n1'], evidence: { says: { n1: 'failing' } } })];
  const failed: At = [5, said('n1', 'storage-failed', { code: 'ENOSPC' })];
  const saysWell = { nodes: ['n1'], injectedAtMs: 4, evidence: { says: { n1: 'voting' } } };
  const well: At = [10, faultEvent('full-disk', 'proved', saysWell)];
  const freed: At = [20, faultEvent('disks.free', 'invoked', { node: 'n1' })];
  const check = (...events: readonly At[]) => silentWhileFull().check(historyAt(...events));

  test('passes when the node says so, and nothing else until there is space', () => {
    const others: At = [15, said('n2', 'vote')];
    expect(check([4, said('n1', 'vote')], failed, proved, others, freed, [21, said('n1', 'vote')])).toEqual({
      verdict: 'pass',
      measured: [{ node: 'n1', fullForMs: 10 }],
    });
  });

  test.each(['vote', 'proposed'])('fails when it says "%s" meanwhile', (event) => {
    expect(check(failed, proved, [15, said('n1', event)], freed)).toMatchObject({
      verdict: 'fail',
      reason: `n1 said "${event}" while its disk was full`,
    });
  });

  test.each(['processes.kill', 'processes.terminate'])('asks nothing of the life that follows %s', (ending) => {
    const ended: At = [12, faultEvent(ending, 'invoked', { node: 'n1' })];
    expect(check(failed, proved, ended, [15, said('n1', 'vote')], freed).verdict).toBe('pass');
  });

  test('passes what it had begun to say before it was stopped, and says when it goes on', () => {
    const resumed: At = [12, faultEvent('processes.resume', 'invoked', { node: 'n1' })];
    expect(check(failed, proved, resumed, [12, said('n1', 'vote')], freed).verdict).toBe('pass');
    expect(check(failed, proved, resumed, [14, said('n1', 'vote')], freed).verdict).toBe('fail');
  });

  test('fails when it answers what was asked meanwhile, and not when another node does', () => {
    const answeredBy = (node: string) =>
      check(failed, proved, [12, invoke(1, { f: 'write' })], [14, end(1, 'ok', { f: 'write', node })], freed);
    expect(answeredBy('n1')).toMatchObject({
      verdict: 'fail',
      reason: 'n1 answered "write" while its disk was full',
    });
    expect(answeredBy('n2').verdict).toBe('pass');
  });

  test('fails when it says nothing of it, or that it is well', () => {
    expect(check(proved, freed)).toMatchObject({
      verdict: 'fail',
      reason: 'n1 did not say in its events that its disk was full',
    });
    expect(check([0, said('n2', 'vote')], failed, well, freed)).toMatchObject({
      verdict: 'fail',
      reason: 'n1 said that it was "voting" while its disk was full',
    });
  });

  test('passes one that says it is well before its first write has failed', () => {
    expect(check([0, said('n2', 'vote')], well, [12, failed[1]], freed).verdict).toBe('pass');
  });

  test('passes one that has nothing to write, and knows nothing of its disk yet', () => {
    const idle = (...events: readonly At[]) =>
      silentWhileFull({ isBusy: false }).check(historyAt([0, said('n2', 'vote')], well, ...events, freed)).verdict;
    const other: At = [5, said('n1', 'storage-failed', { code: 'ENOSPC', log: 'documents' })];
    expect([idle(), idle([12, failed[1]]), idle(other)]).toEqual(['pass', 'pass', 'pass']);
    expect(idle(failed)).toBe('fail');
  });

  test('asks nothing more of a node that was killed: what it had not synced is gone, and there is room again', () => {
    const killed = faultEvent('processes.kill', 'invoked', { node: 'n1' });
    const vote: At = [15, said('n1', 'vote')];
    expect(check(failed, proved, [12, killed], vote, freed).verdict).toBe('pass');
    // Before the proof, which then shows something else.
    const late: At = [10, faultEvent('full-disk', 'proved', { nodes: ['n1'], injectedAtMs: 4, evidence: {} })];
    expect(check([0, said('n2', 'vote')], failed, [7, killed], late, vote, freed).verdict).toBe('inconclusive');
  });

  test('does not judge a FUSE disk, where a vote may have found room', () => {
    const onFuse = faultEvent('full-disk', 'proved', { nodes: ['n1'], evidence: { hits: [{ node: 'n1', calls: 1 }] } });
    expect(check(failed, [10, onFuse], [15, said('n1', 'vote')]).verdict).toBe('inconclusive');
  });

  test('is inconclusive when no disk was full', () => {
    expect(check(failed).verdict).toBe('inconclusive');
  });
});

describe('nodes-survive', () => {
  const harmed: At = [1, faultEvent('few-descriptors', 'proved', { nodes: ['n1'] })];
  const exited = (exitCode: number | null, signal: string | null): At => [
    2,
    said('n1', 'process-exited', { exitCode, signal }),
  ];
  const check = (...events: readonly At[]) => nodesSurvive().check(historyAt(...events));

  test('passes when nodes end as they are told to', () => {
    expect(check(harmed, exited(null, 'SIGKILL')).verdict).toBe('pass');
    expect(check(harmed, exited(0, null)).verdict).toBe('pass');
  });

  test('fails when one ends by itself', () => {
    const ends = [exited(1, null), exited(null, 'SIGABRT'), [2, said('n1', 'died')] as At];
    for (const ended of ends) {
      expect(check(harmed, ended)).toMatchObject({ verdict: 'fail', reason: 'n1 ended by itself' });
    }
  });

  test('passes when one ends that was left no memory, and fails when another does', () => {
    const left = (node: string): At => [1, faultEvent('resources.memory', 'invoked', { node, megabytes: 0 })];
    expect(check(harmed, left('n1'), exited(null, 'SIGABRT')).verdict).toBe('pass');
    expect(check(harmed, left('n2'), exited(null, 'SIGABRT')).verdict).toBe('fail');
  });

  test('is inconclusive when nothing was harmed', () => {
    expect(check().verdict).toBe('inconclusive');
  });
});

describe('sheds-in-time', () => {
  const proved = (held: number): At => {
    const evidence = { megabytes: [{ node: 'n1', held, limit: 100 }] };
    return [10, faultEvent('little-memory', 'proved', { nodes: ['n1'], evidence })];
  };
  const restored: At = [20, faultEvent('resources.give-back', 'invoked', { node: 'n1' })];
  const pressure = (at: number, level: string, resource: string | null = 'memory'): At => [
    at,
    said('n1', 'pressure', { level, resource, share: 0.8 }),
  ];
  const check = (...events: readonly At[]) => shedsInTime().check(historyAt(...events));

  test('passes when a node that runs short of memory says so', () => {
    expect(check(proved(80), pressure(12, 'degraded'), pressure(13, 'overloaded'), restored)).toEqual({
      verdict: 'pass',
      measured: [{ node: 'n1', held: 80, limit: 100, said: ['degraded', 'overloaded'] }],
    });
  });

  test('fails when it takes no notice, or speaks of something else, or too late', () => {
    for (const event of [pressure(1, 'low', null), pressure(12, 'degraded', 'disk'), pressure(21, 'degraded')]) {
      expect(check(event, proved(80), restored)).toMatchObject({
        verdict: 'fail',
        reason: 'n1 held 80 of the 100 MB that it could have, and took no notice',
      });
    }
  });

  test('is inconclusive where memory was left, or none at all', () => {
    expect(check(proved(60), restored).verdict).toBe('inconclusive');
    expect(check([10, faultEvent('little-memory', 'proved', { nodes: ['n1'], evidence: { state: {} } })]).verdict).toBe(
      'inconclusive',
    );
  });
});

describe('serves-those-connected', () => {
  /** Of so many operations that are asked of `n1` from this time on, it answers so many, and another node the others. */
  const asks = (from: number, asked: number, answered: number): readonly At[] =>
    Array.from({ length: asked }, (_, place): readonly At[] => [
      [from + place, invoke(from + place, { node: 'n1' })],
      [from + place, end(from + place, 'ok', { node: place < answered ? 'n1' : 'n2' })],
    ]).flat();
  const check = (asked: number, answered: number, before: readonly At[] = []) =>
    servesThoseConnected({ share: 0.25 }).check(
      historyAt(
        ...before,
        [30, faultEvent('few-descriptors', 'proved', { nodes: ['n1'] })],
        ...asks(31, asked, answered),
        [50, faultEvent('resources.restore', 'invoked', { node: 'n1' })],
        [51, invoke(99, { node: 'n1' })],
      ),
    );

  test('passes when the node itself answers', () => {
    expect(check(12, 3)).toEqual({ verdict: 'pass', measured: [{ node: 'n1', asked: 12, answered: 3, usual: 1 }] });
  });

  test('asks no more of a node for which another one answers anyway', () => {
    expect(check(12, 1, asks(1, 20, 5)).verdict).toBe('pass');
    expect(check(12, 1, asks(1, 20, 10)).verdict).toBe('fail');
  });

  test('does not count responses that come after the held connections have closed', () => {
    const all = Array.from({ length: 12 }, (_, process) => process);
    const history = historyAt(
      [30, faultEvent('hold-connections', 'proved', { nodes: ['n1'] })],
      ...all.map((process): At => [31, invoke(process, { node: 'n1' })]),
      [50, faultEvent('resources.let-go', 'invoked', { node: 'n1' })],
      ...all.map((process): At => [51, end(process, 'ok', { node: 'n1' })]),
    );
    expect(servesThoseConnected({ share: 0.25, under: 'hold-connections' }).check(history).verdict).toBe('fail');
  });

  test('fails when others have to', () => {
    expect(check(12, 2)).toMatchObject({
      verdict: 'fail',
      reason: 'n1 answered 2 of 12 operations of those who were connected',
    });
  });

  test('is inconclusive when too little was asked', () => {
    expect(check(9, 0).verdict).toBe('inconclusive');
  });
});
