import type { AttestableOutcome, NodeIndex, Unfinished } from '@qflow/ports';
import { createRandom, idealCrypto } from '@qflow/simulation';
import { describe, expect, test } from 'vitest';
import { defaultLimits, defaultTiming } from '../configuration.ts';
import { withVoters } from '../consensus/testing/voter-keys.ts';
import { soundRules } from '../rules.ts';
import type { ExecutionEntry } from './entries.ts';
import { checkpointDigest } from './execution-codec.ts';
import type { ExecutorEffect, ExecutorInput } from './executor-state.ts';
import { createExecutor, stepExecutor } from './executor-step.ts';
import { advance, begin, readySteps } from './interpreter.ts';
import { legCertificates } from './leg.ts';
import type { LegShare } from './leg-message.ts';
import { parseFlow } from './parse-flow.ts';

const place = { cluster: 'steps', epoch: 1, validators: 4 };
const world = idealCrypto(createRandom(7), 4);
const flow = parseFlow(
  `id: f\nversion: "1"\nowner: o\nsteps:\n${['a', 'b', 'c'].map((id, index) => `  - { id: ${id}, type: task, source: x, onSuccess: ${['b', 'c', 'end'][index]} }`).join('\n')}`,
);
const execution = begin(flow, { id: 'e'.repeat(32), definition: new Uint8Array(32), input: null, startedAtMs: 0 });
const checkpoint = checkpointDigest(world.verifier.hash, execution);
const entry: ExecutionEntry = { execution, checkpoint, earlier: [], inbox: [], endedInView: null };

const used = { fuel: 1, memoryBytes: 0, outputBytes: 0 };
const done = (output: string): AttestableOutcome => ({
  outcome: 'completed',
  output,
  effects: [],
  encoding: new Uint8Array(),
  used,
});
const late: Unfinished = { outcome: 'deadline', message: 'too slow' };

/** One node's executor, with hands to feed it and eyes for what it wants done. */
class Hand {
  readonly #executor;
  nowMs = 0;
  readonly effects: ExecutorEffect[] = [];

  /** @param signsAsVoter with its own key; otherwise with its share of the group's key */
  constructor(self: NodeIndex, connected: readonly NodeIndex[] = [0, 1, 2, 3], signsAsVoter = true) {
    const crypto = signsAsVoter ? withVoters(world.of(self)) : world.of(self);
    this.#executor = createExecutor({
      configuration: { ...place, self, timing: defaultTiming, limits: defaultLimits },
      crypto,
      rules: soundRules.flows,
      certificates: legCertificates(crypto, place),
      sitsOut: () => false,
    });
    for (const peer of connected) {
      this.#executor.connected.add(peer);
    }
    this.take({ type: 'checkpoint', execution: execution.id, entry, flow });
  }

  take(input: ExecutorInput): void {
    this.effects.push(...stepExecutor(this.#executor, this.nowMs, input));
  }

  wait(forMs: number): void {
    this.nowMs += forMs;
    this.take({ type: 'timer', execution: execution.id });
  }

  /** Answers the run that it asked for last. */
  finish(outcome: AttestableOutcome | Unfinished): void {
    const run = this.effects.findLast((effect) => effect.type === 'run');
    if (run?.type === 'run') {
      this.take({ type: 'outcome', execution: execution.id, run: run.run, cursor: run.cursor, outcome });
    }
  }

  hear(share: LegShare): void {
    this.take({ type: 'message', from: share.share.index, message: share });
  }

  get runs(): number {
    return this.effects.filter(({ type }) => type === 'run').length;
  }

  /** What it has told the others, each once. */
  get shares(): readonly LegShare[] {
    const sent = this.effects.flatMap((effect) => (effect.type === 'broadcast' ? [effect.message] : []));
    return [...new Set(sent)];
  }

  get commits() {
    return this.effects.flatMap((effect) => (effect.type === 'commit' ? [effect.leg] : []));
  }

  get accused(): readonly NodeIndex[] {
    return this.effects.flatMap((effect) => (effect.type === 'accuse' ? [effect.evidence.share.index] : []));
  }

  said(event: string) {
    return this.effects.flatMap((effect) => (effect.type === 'trace' && effect.event === event ? [effect.value] : []));
  }
}

/** The validators in the order in which they begin this leg. */
const order = ((): readonly NodeIndex[] => {
  const first = [0, 1, 2, 3].filter((self) => new Hand(self).runs > 0);
  const third = [0, 1, 2, 3].filter((self) => {
    const hand = new Hand(self);
    hand.wait(2_000);
    return hand.runs > 0 && !first.includes(self);
  });
  return [...first, ...third, ...[0, 1, 2, 3].filter((self) => !first.includes(self) && !third.includes(self))];
})();

const [first = 0, second = 0, third = 0, fourth = 0] = order;

describe('an executor', () => {
  test('begins as one of the first f + 1, and each time that the leg was given one more does', () => {
    expect(new Set(order).size).toBe(4);
    const last = new Hand(fourth);
    last.wait(2_000);
    expect(last.runs).toBe(0);
    last.wait(3_000);
    expect(last.runs).toBe(1);
    expect(last.said('step-reassigned')).toMatchObject([{ why: 'timeout', to: fourth, step: 'a' }]);
  });

  test('begins at once for one whose link is lost', () => {
    const hand = new Hand(third);
    expect(hand.runs).toBe(0);
    hand.take({ type: 'disconnected', peer: first });
    expect(hand.runs).toBe(1);
    expect(hand.said('step-reassigned')).toEqual([
      { execution: execution.id, step: 'a', from: first, why: 'suspicion', to: third },
    ]);
  });

  test('signs the shorter list of one who had to stop early, and accuses nobody for it', () => {
    const [slow, fast] = [new Hand(first), new Hand(second)];
    slow.finish(done('a'));
    slow.finish(late);
    for (const step of ['a', 'b', 'c']) {
      fast.finish(done(step));
    }
    expect(slow.shares.map(({ steps }) => steps)).toEqual([1]);
    expect(fast.shares.map(({ steps }) => steps)).toEqual([3]);
    for (const share of slow.shares) {
      fast.hear(share);
    }
    expect(fast.shares.map(({ steps }) => steps)).toEqual([3, 1]);
    for (const share of fast.shares) {
      slow.hear(share);
    }
    expect(slow.commits.map(({ results }) => results.length)).toEqual([1]);
    expect([...slow.said('evidence'), ...fast.said('evidence')]).toEqual([]);
  });

  test('signs with its own key where all nodes know that, and with a share too for one who has not heard so', () => {
    const all = [0, 1, 2, 3];
    const signed = (...asVoters: readonly boolean[]) => {
      const hands = asVoters.map((asVoter, place) => new Hand(order[place]!, all, asVoter));
      for (const hand of hands) {
        for (const step of ['a', 'b', 'c']) {
          hand.finish(done(step));
        }
      }
      for (let round = 0; round < 2; round += 1) {
        for (const hand of hands) {
          for (const share of hands.flatMap((other) => (other === hand ? [] : other.shares))) {
            hand.hear(share);
          }
        }
      }
      expect(hands.flatMap(({ commits }) => commits).length).toBe(1);
      expect(hands.flatMap((hand) => hand.said('evidence'))).toEqual([]);
      return hands.map(({ shares }) => shares.map(({ type }) => type));
    };
    expect(signed(true, true)).toEqual([['leg-signature'], ['leg-signature']]);
    expect(signed(false, false)).toEqual([['leg-share'], ['leg-share']]);
    expect(signed(true, false)).toEqual([['leg-signature', 'leg-share'], ['leg-share']]);
  });

  test('attests nothing for a step that its machine did not finish, but says so', () => {
    const [one, other] = [new Hand(first), new Hand(second)];
    one.finish(late);
    other.finish({ outcome: 'host-error', message: 'the worker died' });
    expect(one.shares.map(({ claim }) => claim)).toEqual(['gave-up']);
    for (const share of other.shares) {
      one.hear(share);
    }
    expect(one.commits).toMatchObject([{ claim: 'gave-up', results: [{ step: 'a', outcome: { kind: 'gave-up' } }] }]);
  });

  test('asks for another as soon as two contradict each other, and names the one who does', () => {
    const [honest, byzantineNode, helper] = [new Hand(first), new Hand(second), new Hand(third)];
    for (const step of ['a', 'b', 'c']) {
      honest.finish(done(step));
      byzantineNode.finish(done('lie'));
    }
    for (const share of [...honest.shares, ...byzantineNode.shares]) {
      helper.hear(share);
    }
    expect(helper.said('step-reassigned')).toMatchObject([{ why: 'disagreement' }]);
    for (const share of byzantineNode.shares) {
      honest.hear(share);
    }
    expect(honest.said('evidence')).toMatchObject([{ kind: 'results', accused: second }]);
    for (const step of ['a', 'b', 'c']) {
      helper.finish(done(step));
    }
    for (const share of helper.shares) {
      honest.hear(share);
    }
    expect(honest.commits.map(({ results }) => results.length)).toEqual([3]);
    expect(honest.accused).toEqual([second]);
  });

  test('accuses before everybody whoever lies once f + 1 have said otherwise, and once', () => {
    const [honest, byzantineNode, helper] = [new Hand(first), new Hand(second), new Hand(third)];
    helper.wait(2_000);
    for (const step of ['a', 'b', 'c']) {
      honest.finish(done(step));
      helper.finish(done(step));
      byzantineNode.finish(done('lie'));
    }
    for (const share of [...helper.shares, ...byzantineNode.shares, ...byzantineNode.shares]) {
      honest.hear(share);
    }
    expect(honest.said('evidence')).toMatchObject([{ kind: 'results', accused: second }]);
    expect(honest.accused).toEqual([second]);
  });

  test('takes no share for another than its sender, and drops one that is forged', () => {
    const [honest, other] = [new Hand(first), new Hand(second)];
    for (const step of ['a', 'b', 'c']) {
      honest.finish(done(step));
      other.finish(done(step));
    }
    const [share] = other.shares as [LegShare];
    honest.take({ type: 'message', from: third, message: share });
    expect(honest.said('bad-message').length).toBe(1);
    honest.hear({ ...share, share: { index: third, signature: new Uint8Array(32) } });
    expect(honest.commits).toEqual([]);
    expect(honest.said('evidence')).toMatchObject([{ kind: 'bad-share', accused: third }]);
    honest.hear(share);
    expect(honest.commits.length).toBe(1);
  });

  test('looks once at a forged share for other results, and names who sent it', () => {
    const [honest, other] = [new Hand(first), new Hand(second)];
    for (const step of ['a', 'b', 'c']) {
      honest.finish(done(step));
      other.finish(done('other'));
    }
    const [share] = other.shares as [LegShare];
    const forged = { ...share, share: { index: third, signature: new Uint8Array(32) } };
    for (let time = 0; time < 3; time += 1) {
      honest.hear(forged);
    }
    expect(honest.said('evidence')).toMatchObject([{ kind: 'bad-share', accused: third }]);
  });

  test('hands in what another was to, once that one is gone', () => {
    const [one, other] = [new Hand(first), new Hand(second)];
    for (const step of ['a', 'b', 'c']) {
      one.finish(done(step));
      other.finish(done(step));
    }
    for (const share of one.shares) {
      other.hear(share);
    }
    for (const share of other.shares) {
      one.hear(share);
    }
    // Which of the two is first in line follows from the checkpoint.
    const [next, behind, gone] = one.commits.length > 0 ? [one, other, first] : [other, one, second];
    expect([next.commits.length, behind.commits.length]).toEqual([1, 0]);
    behind.take({ type: 'disconnected', peer: gone });
    expect(behind.commits.length).toBe(1);
  });

  test('begins again later where the machine had too much to do, and forgets a leg once the ledger has gone on', () => {
    const hand = new Hand(first);
    hand.finish({ outcome: 'busy', message: 'full' });
    expect(hand.said('steps-busy').length).toBe(1);
    expect(hand.runs).toBe(1);
    hand.wait(1_000);
    expect(hand.runs).toBe(2);
    const ended = { ...execution, status: 'aborted' as const, leg: 1, cursors: [] };
    const over = { ...entry, execution: ended, checkpoint: checkpointDigest(world.verifier.hash, ended) };
    hand.take({ type: 'checkpoint', execution: execution.id, entry: over, flow });
    hand.finish(done('a'));
    expect(hand.runs).toBe(2);
    expect(hand.shares).toEqual([]);
  });

  test('gives legs longer where all of them take long, and less again once they do not', () => {
    const hand = new Hand(first);
    let leg = 0;
    const goOnAfter = (tookMs: number, times: number): void => {
      for (let time = 0; time < times; time += 1) {
        hand.nowMs += tookMs;
        leg += 1;
        const on = { ...execution, leg };
        const next = { ...entry, execution: on, checkpoint: checkpointDigest(world.verifier.hash, on) };
        hand.take({ type: 'checkpoint', execution: execution.id, entry: next, flow });
      }
    };
    const reassignedWithin = (forMs: number): number => {
      const before = hand.said('step-reassigned').length;
      hand.wait(forMs);
      return hand.said('step-reassigned').length - before;
    };
    // Until this node is the third in line, which begins once the leg is late.
    const standBy = (tookMs: number): void => {
      for (let runs = -1; runs !== hand.runs;) {
        runs = hand.runs;
        goOnAfter(tookMs, 1);
      }
    };

    goOnAfter(3_000, 40);
    standBy(3_000);
    expect(reassignedWithin(5_000)).toBe(0);
    expect(reassignedWithin(40_000)).toBe(1);

    goOnAfter(50, 40);
    standBy(50);
    expect(reassignedWithin(5_000)).toBe(1);
  });

  test('gives up one event after the other, so that restarted nodes agree on one though they count from elsewhere', () => {
    const branches = { x: 1_000, y: 950, z: 900 };
    const waits = Object.entries(branches).flatMap(([id, timeout]) => [
      `{ id: ${id}, type: task, source: x, onSuccess: ${id}2 }`,
      `{ id: ${id}2, type: event-trigger, event: ${id}, timeout: ${timeout} }`,
    ]);
    const waiting = parseFlow(
      `{ id: f, version: "1", owner: o, steps: [{ id: p, type: parallel, branches: [x, y, z] }, ${waits.join(', ')}] }`,
    );
    let now = begin(waiting, { ...execution, id: 'f'.repeat(32) });
    const [one, two, three] = readySteps(waiting, now).map(({ cursor: { id, step, attempt } }) => {
      now = advance(waiting, now, {
        cursor: id,
        step,
        attempt,
        outcome: { kind: 'completed', output: 1, effects: [] },
      });
      return { ...entry, execution: now, checkpoint: checkpointDigest(world.verifier.hash, now) };
    }) as [ExecutionEntry, ExecutionEntry, ExecutionEntry];
    // One saw each come to wait. The others were away before, and count from their return.
    const seen: [NodeIndex, [number, ExecutionEntry][]][] = [
      [0, [[0, one], [100, two], [200, three]]], // biome-ignore format: a line a node
      [1, [[120, two], [200, three]]], // biome-ignore format: a line a node
      [2, [[250, three]]], // biome-ignore format: a line a node
    ];
    const hands = seen.map(([self, checkpoints]) => {
      const hand = new Hand(self, [0, 1, 2]);
      for (const [atMs, at] of checkpoints) {
        hand.nowMs = atMs;
        hand.take({ type: 'checkpoint', execution: now.id, entry: at, flow: waiting });
      }
      return hand;
    });
    for (let atMs = 300; atMs <= 60_000; atMs += 50) {
      for (const hand of hands) {
        hand.nowMs = atMs;
        hand.take({ type: 'timer', execution: now.id });
        for (const share of hands.flatMap((other) => (other === hand ? [] : other.shares))) {
          if (share.execution === now.id) {
            hand.hear(share);
          }
        }
      }
    }
    expect(hands.flatMap(({ commits }) => commits)).not.toEqual([]);
  });

  test('repeats its share until the leg is handed in: messages may be lost', () => {
    const hand = new Hand(first);
    for (const step of ['a', 'b', 'c']) {
      hand.finish(done(step));
    }
    const sent = () => hand.effects.filter(({ type }) => type === 'broadcast').length;
    expect(sent()).toBe(1);
    hand.wait(600);
    expect(sent()).toBe(2);
  });
});
