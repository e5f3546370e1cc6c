import { causalOrder, deliveredToAll, FINAL_READS } from '@qflow/checkers';
import { asRead } from '@qflow/suites';
import { type At, end, faultEvent, historyAt, invoke, phase } from '@qflow/testkit';
import { describe, expect, test } from 'vitest';
import { clocksMatchCauses } from './clocks-match-causes.ts';

const processes = { n1: 1, n2: 2 };
type Node = keyof typeof processes;

const published = (atMs: number, node: Node, value: string): At[] => [
  [atMs, invoke(processes[node], { f: 'publish', value, node })],
  [atMs + 1, end(processes[node], 'ok', { f: 'publish', value, node })],
];

/** `a n1 1 0`: published by n1, whose clock then counts one event of n1 and none of n2. Places begin after `after`. */
const read = (atMs: number, node: Node, events: readonly string[], after = 0): At[] => {
  const value = events.map((event, index) => {
    const [id = '', sender = '', n1, n2] = event.split(' ');
    const clock = Object.fromEntries(
      Object.entries({ n1: Number(n1), n2: Number(n2) }).filter(([, count]) => count > 0),
    );
    return { place: after + index + 1, id, sender, clock };
  });
  return [
    [atMs, invoke(processes[node], { f: 'deliveries', node })],
    [atMs + 1, end(processes[node], 'ok', { f: 'deliveries', value, node })],
  ];
};

type Delivered = {
  readonly place: number;
  readonly id: string;
  readonly sender: string;
  readonly clock: Record<string, number>;
};

/** A question, its answer, and something that was said meanwhile. */
const said = [...published(0, 'n1', 'question'), ...published(2, 'n2', 'answer'), ...published(4, 'n1', 'aside')];
const question = 'question n1 1 0';
const answer = 'answer n2 1 1';
const aside = 'aside n1 2 0';
const inTheEnd = (n1: readonly string[], n2: readonly string[]) =>
  historyAt(...said, [6, phase(FINAL_READS)], ...read(8, 'n1', n1), ...read(10, 'n2', n2));

describe('deliveries, as clients read them', () => {
  test('may differ in the order of what was published at the same time', () => {
    const history = inTheEnd([question, aside, answer], [question, answer, aside]);

    expect(asRead(causalOrder()).check(history)).toEqual({ verdict: 'pass', measured: [{ delivered: 6 }] });
    expect(asRead(deliveredToAll()).check(history)).toEqual({ verdict: 'pass', measured: [{ messages: 3, nodes: 2 }] });
    expect(clocksMatchCauses().check(history)).toEqual({
      verdict: 'pass',
      measured: [{ events: 3, ordered: 2, concurrent: 1 }],
    });
  });

  test('fail where an answer comes before its question', () => {
    expect(asRead(causalOrder()).check(inTheEnd([answer, question, aside], [question, answer, aside]))).toMatchObject({
      verdict: 'fail',
      reason: 'n1 delivered message "answer" before message 1 of n1, which came before it',
    });
  });

  test('fail where a node lacks something, also when it has nothing at all', () => {
    const lacks = (n1: readonly string[]) => asRead(deliveredToAll()).check(inTheEnd(n1, [question, answer, aside]));

    expect(lacks([question, aside])).toMatchObject({ reason: 'n1 never delivered message "answer" of n2' });
    expect(lacks([])).toMatchObject({ reason: 'n1 never delivered message "question" of n1' });
  });

  test('fail where a node has something else at a place than before', () => {
    const history = historyAt(
      ...said,
      ...read(6, 'n1', [question, aside]),
      [8, phase(FINAL_READS)],
      ...read(10, 'n1', [question, answer, aside]),
      ...read(12, 'n2', [question, answer, aside]),
    );

    expect(asRead(deliveredToAll()).check(history)).toMatchObject({
      verdict: 'fail',
      reason: 'n1 delivered message "aside" twice',
    });
  });

  test('what may have been published is on all nodes or on none', () => {
    const perhaps = (n2: readonly string[]) =>
      historyAt(
        ...said,
        [6, invoke(9, { f: 'publish', value: 'perhaps', node: 'n2' })],
        [7, end(9, 'info', { f: 'publish', value: 'perhaps', node: 'n2' })],
        [8, phase(FINAL_READS)],
        ...read(10, 'n1', [question, answer, aside]),
        ...read(12, 'n2', [question, answer, aside, ...n2]),
      );

    expect(asRead(deliveredToAll()).check(perhaps([])).verdict).toBe('pass');
    expect(asRead(deliveredToAll()).check(perhaps(['perhaps n2 2 2'])).verdict).toBe('fail');
  });

  test('prove nothing where a node could not be read in the end', () => {
    const history = historyAt(...said, [6, phase(FINAL_READS)], ...read(8, 'n1', [question, aside, answer]));
    const unread = { verdict: 'inconclusive', reason: 'nobody could read in the end what n2 delivered' };

    expect(asRead(causalOrder()).check(history)).toEqual(unread);
    expect(clocksMatchCauses().check(history)).toEqual(unread);
  });

  test('say nothing against nodes that nobody ever read', () => {
    expect(asRead(deliveredToAll()).check(historyAt(...said))).toMatchObject({ verdict: 'inconclusive' });
  });
});

describe('a node whose disk was emptied', () => {
  const emptied = (atMs: number): At => [atMs, faultEvent('disks.wipe', 'invoked', { node: 'n2' })];
  /** It begins anew under a new name, here with an event of its own, and gets the others' after it. */
  const later = 'later n2-again 0 0';
  const again = (events: readonly string[]): At[] =>
    read(22, 'n2', events).map(([atMs, event]): At => {
      const isAnswer = 'value' in event && Array.isArray(event.value);
      const value = isAnswer ? (event.value as Delivered[]).map(renamed) : null;
      return [atMs, isAnswer ? { ...event, value } : event];
    });
  const renamed = (one: Delivered): Delivered => (one.id === 'later' ? { ...one, clock: { 'n2-again': 1 } } : one);
  const lives = (before: readonly string[], after: readonly string[], lost: readonly At[] = []) =>
    historyAt(
      ...said,
      ...read(6, 'n2', before),
      ...lost,
      emptied(10),
      ...published(12, 'n2', 'later'),
      // A client that goes on where it was in the log that is gone.
      ...read(14, 'n2', ['aside n1 2 0'], 40),
      [16, phase(FINAL_READS)],
      ...again(after),
      ...read(24, 'n1', [question, aside, answer]).map(([atMs, event]): At => {
        const isAnswer = 'value' in event && Array.isArray(event.value);
        const own = { place: 4, id: 'later', sender: 'n2-again', clock: { 'n2-again': 1 } };
        return [atMs, isAnswer ? { ...event, value: [...(event.value as Delivered[]), own] } : event];
      }),
    );
  const verdictsOf = (history: ReturnType<typeof lives>) =>
    [clocksMatchCauses(), asRead(causalOrder(), { alsoLost: true }), asRead(deliveredToAll())].map(
      (checker) => checker.check(history).verdict,
    );

  test('may deliver all in another order than before, and its clock begins anew', () => {
    expect(verdictsOf(lives([question, answer], [later, question, aside, answer]))).toEqual(['pass', 'pass', 'pass']);
  });

  test('is judged by what it had delivered before, too', () => {
    expect(verdictsOf(lives([answer, question], [later, question, aside, answer]))).toEqual(['fail', 'fail', 'pass']);
  });

  test('has to get everything again', () => {
    expect(verdictsOf(lives([question, answer], [later, question, aside]))[2]).toBe('fail');
  });

  test('takes along what nobody else had yet', () => {
    const lost = published(8, 'n2', 'lost');
    const kept = published(8, 'n1', 'lost');

    expect(verdictsOf(lives([question, answer], [later, question, aside, answer], lost))[2]).toBe('pass');
    expect(verdictsOf(lives([question, answer], [later, question, aside, answer], kept))[2]).toBe('fail');
  });
});

describe('clocks-match-causes', () => {
  const check = (n1: readonly string[], n2: readonly string[]) => clocksMatchCauses().check(inTheEnd(n1, n2));

  test('fails where a clock leaves out what its node had delivered', () => {
    expect(check([question], [question, 'answer n2 0 1'])).toMatchObject({
      verdict: 'fail',
      reason: 'n2 had delivered 1 events of n1 with answer, whose clock counts 0',
    });
  });

  test('fails where a clock counts what its node had not delivered', () => {
    expect(check([question], [answer, question])).toMatchObject({
      verdict: 'fail',
      reason: 'n2 had delivered 0 events of n1 with answer, whose clock counts 1',
    });
  });

  test('fails where the clock of a node goes back', () => {
    expect(check(['answer n2 0 1', 'question n1 1 1', 'aside n1 1 0'], [])).toMatchObject({
      verdict: 'fail',
      reason: 'the clock of n1 went back: question has {"n1":1,"n2":1}, and later aside has {"n1":1}',
    });
  });

  test('proves nothing where no node published after it had come back', () => {
    const healedAfter = (atMs: number) => {
      const deliveries = [...read(8, 'n1', [question, aside, answer]), ...read(10, 'n2', [question, answer, aside])];
      const healed: At = [atMs, faultEvent('crash', 'healed', { nodes: ['n1'] })];
      const events = [...said, healed, [6, phase(FINAL_READS)] as At, ...deliveries];
      return clocksMatchCauses().check(historyAt(...events.sort(([one], [other]) => one - other))).verdict;
    };

    expect([healedAfter(3.5), healedAfter(5.5)]).toEqual(['pass', 'inconclusive']);
  });

  test('compares only events whose own clock could be read', () => {
    // Of the many that n2 had published nobody asked it.
    const history = historyAt(
      ...published(0, 'n1', 'question'),
      ...published(2, 'n2', 'answer'),
      [6, phase(FINAL_READS)],
      ...read(8, 'n1', ['x n2 0 1', 'y n2 0 2', 'z n2 0 3', 'question n1 1 3']),
      ...read(10, 'n2', ['x n2 0 1', 'y n2 0 2', 'z n2 0 3', 'answer n2 0 4']),
    );

    expect(clocksMatchCauses().check(history)).toEqual({
      verdict: 'pass',
      measured: [{ events: 2, ordered: 0, concurrent: 1 }],
    });
  });

  test('proves nothing where one event came after the other', () => {
    expect(check([question, answer, 'aside n1 2 1'], [question, answer, 'aside n1 2 1'])).toEqual({
      verdict: 'inconclusive',
      reason: 'of 3 events no two were concurrent',
    });
  });
});
