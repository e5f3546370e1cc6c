import { noTrend } from '@qflow/suites';
import { type At, faultEvent, historyAt, phase, said } from '@qflow/testkit';
import { describe, expect, test } from 'vitest';
import { stepsStepBack } from '../flows/steps-step-back.ts';
import { peersComeBack } from '../peers/peers-come-back.ts';
import { warnsFirst } from './warns-first.ts';

describe('steps-step-back', () => {
  const check = (...steppedBackMs: readonly number[]) => {
    const processor = steppedBackMs.map((ms, index) => ({ node: `n${index + 1}`, servingMs: 100, steppedBackMs: ms }));
    return stepsStepBack().check(
      historyAt([1, faultEvent('busy-steps', 'proved', { nodes: [], evidence: { processor } })]),
    );
  };

  test('passes where threads that step back did the work, and fails with the node where none did', () => {
    expect(check(800, 20).verdict).toBe('pass');
    expect(check(800, 0)).toMatchObject({ verdict: 'fail', evidence: [{ node: 'n2', steppedBackMs: 0 }] });
    expect(stepsStepBack().check(historyAt()).verdict).toBe('inconclusive');
  });
});

describe('warns-first', () => {
  const proved: At = [1, faultEvent('little-memory', 'proved', { nodes: ['n1'] })];
  const check = (...levels: readonly string[]) =>
    warnsFirst().check(
      historyAt(
        proved,
        ...levels.map((level, place): At => [2 + place, said('n1', 'pressure', { level, resource: 'memory' })]),
      ),
    );

  test('passes when a node is degraded before it is overloaded', () => {
    expect(check('low', 'degraded', 'overloaded', 'degraded', 'low')).toEqual({
      verdict: 'pass',
      measured: [{ node: 'n1', resource: 'memory' }],
    });
  });

  test('fails when it refuses work out of the blue', () => {
    expect(check('degraded', 'low', 'overloaded')).toMatchObject({
      verdict: 'fail',
      reason: 'n1 refused work for want of memory, and had not said that it was degraded',
    });
  });

  test('is inconclusive when nothing ran out', () => {
    expect(check('low').verdict).toBe('inconclusive');
  });
});

describe('no-trend', () => {
  const check = (...held: readonly number[]) =>
    noTrend({ allowed: { descriptors: 5 } }).check(
      historyAt(
        [0, phase('harm')],
        ...held.map((descriptors, place): At => [1 + place, said('n1', 'resources', { descriptors })]),
      ),
    );

  test('fails when a node holds more each time, however little', () => {
    expect(check(20, 22, 23, 25, 26, 28)).toMatchObject({
      verdict: 'fail',
      reason: 'n1 held more and more descriptors after each healing: 20, 22, 23, 25, 26, 28',
    });
  });

  test('passes when it gives some back, or too little is kept to say anything', () => {
    expect(check(20, 30, 29, 31, 32, 33).verdict).toBe('pass');
    expect(check(20, 30, 20, 31, 20, 32, 20, 33).verdict).toBe('pass');
    expect(check(20, 21, 22, 23, 24, 25).verdict).toBe('pass');
  });

  test('fails also where a round or two left nothing', () => {
    expect(check(20, 30, 30, 40, 50, 50, 60, 70).verdict).toBe('fail');
  });

  test('is inconclusive after few rounds', () => {
    expect(check(20, 30, 40, 50, 60).verdict).toBe('inconclusive');
  });
});

describe('peers-come-back', () => {
  const link = (at: number, event: string, peer: number): At => [at, said('n1', event, { peer })];
  const check = (...events: readonly At[]) =>
    peersComeBack({ withinMs: 100 }).check(
      historyAt(
        link(1, 'peer-connected', 1),
        link(2, 'peer-connected', 2),
        [10, faultEvent('hold-connections', 'proved', { nodes: ['n1'] })],
        [20, faultEvent('links.reset', 'invoked', { rule: 'r' })],
        link(21, 'peer-disconnected', 1),
        link(22, 'peer-disconnected', 2),
        [30, faultEvent('links.remove', 'invoked', { rule: 'r' })],
        ...events,
        [500, faultEvent('resources.let-go', 'invoked', { node: 'n1' })],
        [501, said('n1', 'peer-connected', { peer: 2 })],
      ),
    );

  test('passes when all are linked again in time', () => {
    expect(check(link(50, 'peer-connected', 2), link(129, 'peer-connected', 1))).toEqual({
      verdict: 'pass',
      measured: [{ node: 'n1', peers: 2 }],
    });
  });

  test('fails when one is not until the strangers have gone', () => {
    expect(check(link(50, 'peer-connected', 1))).toMatchObject({
      verdict: 'fail',
      reason: 'n1 was linked to 1 of 2 peers 100 ms after its links were whole',
    });
  });
});
