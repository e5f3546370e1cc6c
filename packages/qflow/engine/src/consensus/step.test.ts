import { createRandom, createWorld } from '@qflow/simulation';
import { describe, expect, test } from 'vitest';
import { defaultLimits } from '../configuration.ts';
import { messageName } from '../message-name.ts';
import { soundRules } from '../rules.ts';
import { fitBlocks } from './block-size.ts';
import type { Certificate, VoteKind } from './certificate.ts';
import { hex, noDigest } from './digest.ts';
import type { Effect, Input } from './effects.ts';
import { apply } from './execute.ts';
import { leaderOf } from './leader-schedule.ts';
import type { Message } from './messages.ts';
import { ownStatus } from './on-status.ts';
import { greatestSettling } from './on-timeout.ts';
import { recover } from './recover.ts';
import { type SealedBlock, seal } from './sealed-block.ts';
import { type Core, createCore } from './state.ts';
import { Statements, statementBytes } from './statement.ts';
import { step } from './step.ts';
import { type Count, countingApplication } from './testing/counting-application.ts';
import { withVoters } from './testing/voter-keys.ts';
import type { Vote } from './vote.ts';

type Of<Type> = Extract<Effect<Count>, { type: Type }>;

/** Node 0 of 4 as a bare core: the test is its world, and all of its peers. View 1 is led by node 1. */
class Bench {
  readonly core: Core<Count>;
  readonly #world = createWorld({ seed: 1, nodes: 4 });
  readonly #configuration = {
    cluster: 'bench',
    epoch: 3,
    validators: 4,
    self: 0,
    timing: { viewTimeoutMs: 100, greatestViewTimeoutMs: 800, blockIntervalMs: 0, resendMs: 50 },
    limits: { ...defaultLimits, requestsPerBlock: 3, requestBytes: 20 },
  };

  constructor(connected = [1, 2, 3], hasVoters = false, hasLostLog = false) {
    const { crypto: shared } = this.#world.node(0);
    const crypto = hasVoters ? withVoters(shared) : shared;
    const application = countingApplication(crypto.hash);
    this.core = createCore({
      outcomes: null,
      configuration: this.#configuration,
      application,
      crypto,
      rules: soundRules.consensus,
      statements: new Statements(this.#configuration),
      isAwaited: () => true,
      question: createRandom(1).between(2, 1_000),
    });
    if (hasLostLog) {
      recover(this.core, { complete: false, records: [] }, () => {});
    }
    this.take({ type: 'start' });
    for (const peer of connected) {
      this.take({ type: 'connected', peer });
    }
  }

  take(input: Input): readonly Effect<Count>[] {
    return step(this.core, 0, input);
  }

  hear(from: number, message: Message): readonly Effect<Count>[] {
    return this.take({ type: 'message', from, message });
  }

  vote(voter: number, kind: VoteKind, view: number, digest = noDigest): Vote {
    const message = statementBytes(this.#configuration, { kind, view, digest });
    return { kind, view, digest, share: this.#world.node(voter).crypto.sign('quorum', message) };
  }

  certificate(kind: VoteKind, view: number, digest = noDigest): Certificate {
    const message = statementBytes(this.#configuration, { kind, view, digest });
    const shares = [1, 2, 3].map((voter) => this.vote(voter, kind, view, digest).share);
    const combined = this.#world.node(1).crypto.combine('quorum', message, shares);
    if (!('proof' in combined)) {
      throw new Error('The bench combined bad shares.');
    }
    return { kind, view, digest, proof: combined.proof };
  }

  /** A block as its proposer would make it, with wrong parts where the test wants them. */
  block(
    view: number,
    proposer: number,
    requests: readonly string[],
    wrong: Partial<SealedBlock['header']> = {},
  ): SealedBlock {
    const parent = this.core.head.sealed;
    const encoded = requests.map((request) => new TextEncoder().encode(request));
    const position = { view, parentView: parent.header.view, height: parent.header.height + 1, proposer };
    const { executed } = this.core.head;
    if (executed === null) {
      throw new Error('The bench has lost the state of its head.');
    }
    const { stateRoot, resultsRoot } = apply(this.core, executed, position, encoded);
    return seal(
      this.core.crypto.hash,
      { ...position, parent: parent.digest, stateRoot, resultsRoot, ...wrong },
      encoded,
    );
  }

  propose(block: SealedBlock, justify: readonly Certificate[] = []): readonly Effect<Count>[] {
    const { proposer, view } = block.header;
    const vote = this.vote(proposer, 'notarize', view, block.digest);
    return this.hear(proposer, { type: 'propose', block, vote, justify });
  }
}

const votesIn = (effects: readonly Effect<Count>[]): readonly string[] =>
  effects
    .filter((effect): effect is Of<'persist'> => effect.type === 'persist')
    .flatMap(({ record }) => (record.type === 'vote' ? [`${record.vote.kind} ${record.vote.view}`] : []));
const tracesOf = (effects: readonly Effect<Count>[], event: string) =>
  effects
    .filter((effect): effect is Of<'trace'> => effect.type === 'trace' && effect.event === event)
    .map(({ value }) => value);
const timersSet = (effects: readonly Effect<Count>[]) =>
  effects.filter((effect): effect is Of<'set-timer'> => effect.type === 'set-timer').map(({ timer }) => timer);

describe('a voter', () => {
  test('stores the block and its vote, and sends the vote to all', () => {
    const bench = new Bench();
    const block = bench.block(1, 1, ['a']);
    const effects = bench.propose(block);
    expect(votesIn(effects)).toEqual(['notarize 1']);
    expect(effects).toContainEqual({ type: 'persist', record: { type: 'block', block } });
    expect(effects.some((effect) => effect.type === 'broadcast' && effect.message.type === 'vote')).toBe(true);
  });

  test('votes once: neither the same proposal again nor another one of that view moves it', () => {
    const bench = new Bench();
    bench.propose(bench.block(1, 1, ['a']));
    expect(votesIn(bench.propose(bench.block(1, 1, ['a'])))).toEqual([]);
    expect(votesIn(bench.propose(bench.block(1, 1, ['b'])))).toEqual([]);
  });

  test('does not vote for a block after it gave the view up', () => {
    const bench = new Bench();
    bench.take({ type: 'submit', request: Uint8Array.of(1) });
    expect(votesIn(bench.take({ type: 'timer', timer: 'view' }))).toEqual(['nullify 1']);
    expect(votesIn(bench.propose(bench.block(1, 1, ['a'])))).toEqual([]);
  });

  test('does not finalize a view that it gave up, nor one that a quorum did', () => {
    const gaveUp = new Bench();
    gaveUp.take({ type: 'submit', request: Uint8Array.of(1) });
    gaveUp.take({ type: 'timer', timer: 'view' });
    const block = gaveUp.block(1, 1, ['a']);
    const notarized = gaveUp.certificate('notarize', 1, block.digest);
    expect(votesIn(gaveUp.hear(1, { type: 'certificates', certificates: [notarized] }))).toEqual([]);

    const bench = new Bench();
    const certificates = [bench.certificate('nullify', 1), bench.certificate('notarize', 1, block.digest)];
    expect(votesIn(bench.hear(1, { type: 'certificates', certificates }))).toEqual([]);
  });

  test.each([
    ['of a node that does not lead the view', (bench: Bench) => bench.block(1, 2, ['a'])],
    [
      'with another state than its execution gives',
      (bench: Bench) => bench.block(1, 1, ['a'], { stateRoot: noDigest }),
    ],
    [
      'with other results than its execution gives',
      (bench: Bench) => bench.block(1, 1, ['a'], { resultsRoot: noDigest }),
    ],
    ['at a height that its parent does not lead to', (bench: Bench) => bench.block(1, 1, ['a'], { height: 2 })],
    ['with the same request twice', (bench: Bench) => bench.block(1, 1, ['a', 'a'])],
    ['with a request that is not admitted', (bench: Bench) => bench.block(1, 1, [''])],
    ['with a request larger than the limit', (bench: Bench) => bench.block(1, 1, ['a request of more bytes'])],
    ['with more requests than the limit', (bench: Bench) => bench.block(1, 1, ['a', 'b', 'c', 'd'])],
    [
      'whose parent nobody certified',
      (bench: Bench) => bench.block(1, 1, ['a'], { parent: new Uint8Array(32).fill(1) }),
    ],
  ])('refuses a block %s', (_what, make) => {
    const bench = new Bench();
    expect(votesIn(bench.propose(make(bench)))).toEqual([]);
  });

  test('wants every view between a block and its parent to be given up by a quorum', () => {
    const bench = new Bench();
    const two = bench.certificate('nullify', 2);
    const block = bench.block(3, 3, ['a']);
    expect(votesIn(bench.propose(block, [two]))).toEqual([]);
    expect(votesIn(bench.hear(2, { type: 'certificates', certificates: [bench.certificate('nullify', 1)] }))).toEqual([
      'notarize 3',
    ]);
  });

  test('takes nothing from a justification with a forged certificate in it', () => {
    const bench = new Bench();
    const forged = { ...bench.certificate('nullify', 2), view: 1 };
    const effects = bench.propose(bench.block(2, 2, ['a']), [forged]);
    expect(votesIn(effects)).toEqual([]);
    expect(tracesOf(effects, 'bad-message')).toEqual([{ from: 2, reason: 'a forged nullify certificate of view 1' }]);
    expect(bench.core.view).toBe(1);
  });
});

describe('a block that is proposed by the names of its requests', () => {
  const request = (text: string): Uint8Array => new TextEncoder().encode(text);
  const outline = (bench: Bench, { header, digest }: SealedBlock, requests: readonly string[]): Message => ({
    type: 'outline',
    header,
    requests: requests.map((text) => bench.core.crypto.hash(request(text))),
    vote: bench.vote(header.proposer, 'notarize', header.view, digest),
    justify: [],
  });
  const submit = (...texts: readonly string[]): Message => ({ type: 'submit', requests: texts.map(request) });

  test('gets a vote once all of them are here, whoever brought them', () => {
    const bench = new Bench();
    bench.hear(2, submit('a'));
    expect(votesIn(bench.hear(1, outline(bench, bench.block(1, 1, ['a', 'b', 'c']), ['a', 'b', 'c'])))).toEqual([]);
    expect(votesIn(bench.hear(1, submit('c')))).toEqual([]);
    expect(votesIn(bench.hear(3, submit('b')))).toEqual(['notarize 1']);
  });

  test('is refused where its header names others', () => {
    const bench = new Bench();
    const effects = [...bench.hear(1, outline(bench, bench.block(1, 1, ['a']), ['b'])), ...bench.hear(2, submit('b'))];
    expect(votesIn(effects)).toEqual([]);
    const reason = 'a block whose requests are not those that its header names';
    expect(tracesOf(effects, 'bad-message')).toEqual([{ from: 1, reason }]);
  });

  test('is not asked for while they are on their way, and is final with the last of them', () => {
    const bench = new Bench();
    const block = bench.block(1, 1, ['a']);
    const certificates = [bench.certificate('finalize', 1, block.digest)];
    const effects = [
      ...bench.hear(1, outline(bench, block, ['a'])),
      ...bench.hear(2, { type: 'certificates', certificates }),
    ];
    expect(effects.filter((effect) => effect.type === 'send' && effect.message.type === 'want')).toEqual([]);
    bench.hear(2, submit('a'));
    expect(bench.core.head.sealed.key).toBe(block.key);
  });

  test('is asked for when they do not come', () => {
    const bench = new Bench();
    const block = bench.block(1, 1, ['a']);
    bench.hear(1, outline(bench, block, ['a']));
    bench.hear(2, { type: 'certificates', certificates: [bench.certificate('finalize', 1, block.digest)] });
    const effects = [1, 2].flatMap(() => bench.take({ type: 'timer', timer: 'resend' }));
    expect(effects).toContainEqual(
      expect.objectContaining({ type: 'send', message: { type: 'want', digest: block.digest, aboveHeight: 0 } }),
    );
  });
});

test('what is refused as it comes is named by its bytes', () => {
  const bench = new Bench();
  const bytes = Uint8Array.of(1, 2, 3);
  const message: Message = { type: 'vote', vote: bench.vote(3, 'nullify', 1) };
  const effects = step(bench.core, 0, { type: 'message', from: 2, message, bytes });

  expect(tracesOf(effects, 'bad-message')).toEqual([
    { from: 2, reason: 'a vote of validator 3', message: messageName(bench.core.crypto.hash, bytes) },
  ]);
});

describe('votes', () => {
  test('of a quorum certify, and only the voter itself can cast one', () => {
    const bench = new Bench();
    bench.hear(1, { type: 'vote', vote: bench.vote(1, 'nullify', 1) });
    const relayed = bench.hear(2, { type: 'vote', vote: bench.vote(3, 'nullify', 1) });
    expect(tracesOf(relayed, 'bad-message')).toHaveLength(1);
    expect(bench.core.view).toBe(1);
    // More than f gave the view up, so this node does too, and that makes the quorum.
    const effects = bench.hear(2, { type: 'vote', vote: bench.vote(2, 'nullify', 1) });
    expect(votesIn(effects)).toEqual(['nullify 1']);
    expect(bench.core.view).toBe(2);
  });

  test('that contradict each other are evidence with both', () => {
    const bench = new Bench();
    const [one, other] = [bench.block(1, 1, ['a']), bench.block(1, 1, ['b'])];
    bench.hear(2, { type: 'vote', vote: bench.vote(2, 'notarize', 1, one.digest) });
    const effects = bench.hear(2, { type: 'vote', vote: bench.vote(2, 'notarize', 1, other.digest) });
    const digests = [one, other].map(({ digest }) => hex(digest));
    expect(tracesOf(effects, 'evidence')).toEqual([{ kind: 'notarize', view: 1, accused: 2, digests }]);
    expect(effects.filter(({ type }) => type === 'accuse')).toHaveLength(1);
  });

  test('that contradict each other by shares alone accuse nobody before others, where the voters have keys', () => {
    const bench = new Bench(undefined, true);
    const [one, other] = [bench.block(1, 1, ['a']), bench.block(1, 1, ['b'])];
    bench.hear(2, { type: 'vote', vote: bench.vote(2, 'notarize', 1, one.digest) });
    const effects = bench.hear(2, { type: 'vote', vote: bench.vote(2, 'notarize', 1, other.digest) });
    expect(tracesOf(effects, 'evidence')).toHaveLength(1);
    expect(effects.filter(({ type }) => type === 'accuse')).toEqual([]);
  });

  test('for different blocks of one proposer find it out, though each voter heard one alone', () => {
    const bench = new Bench();
    const [one, other] = [bench.block(1, 1, ['a']), bench.block(1, 1, ['b'])];
    bench.propose(one);
    const effects = bench.hear(2, { type: 'vote', vote: bench.vote(2, 'notarize', 1, other.digest) });
    const heard = bench.vote(1, 'notarize', 1, one.digest);
    expect(effects).toContainEqual({ type: 'send', to: 2, message: { type: 'heard', vote: heard } });

    const told = bench.hear(2, { type: 'heard', vote: bench.vote(1, 'notarize', 1, other.digest) });
    const digests = [one, other].map(({ digest }) => hex(digest));
    expect(tracesOf(told, 'evidence')).toEqual([{ kind: 'notarize', view: 1, accused: 1, digests }]);
  });

  test('that came before its own are compared with it, too', () => {
    const bench = new Bench();
    const [one, other] = [bench.block(1, 1, ['a']), bench.block(1, 1, ['b'])];
    bench.hear(2, { type: 'vote', vote: bench.vote(2, 'notarize', 1, other.digest) });
    const sent = bench.propose(one).filter((effect) => effect.type === 'send');
    expect(sent).toMatchObject([{ to: 2, message: { type: 'heard', vote: { share: { index: 1 } } } }]);
  });

  test('that are passed on with a share alone accuse nobody where the voters have keys: enough others can work it out', () => {
    const bench = new Bench(undefined, true);
    const [one, other] = [bench.block(1, 1, ['a']), bench.block(1, 1, ['b'])];
    bench.propose(one);
    const told = bench.hear(2, { type: 'heard', vote: bench.vote(1, 'notarize', 1, other.digest) });
    expect(told).toEqual([]);
  });

  test('that were forged for another blame whoever passed them on', () => {
    const bench = new Bench();
    const [one, other] = [bench.block(1, 1, ['a']), bench.block(1, 1, ['b'])];
    bench.propose(one);
    const { share, ...said } = bench.vote(2, 'notarize', 1, other.digest);
    const forged = { ...said, share: { ...share, index: 1 } };
    const effects = bench.hear(2, { type: 'heard', vote: forged });
    expect(tracesOf(effects, 'evidence')).toEqual([]);
    expect(tracesOf(effects, 'bad-message')).toEqual([{ from: 2, reason: 'a bad share of validator 1, passed on' }]);
    expect(bench.hear(2, { type: 'heard', vote: forged })).toEqual([]);
  });

  test('with bad shares spoil no certificate, and cost their sender its say in that view', () => {
    const bench = new Bench();
    const good = bench.vote(1, 'nullify', 1);
    const bad = { ...good, share: { index: 1, signature: good.share.signature.toReversed() } };
    bench.hear(1, { type: 'vote', vote: bad });
    const effects = bench.hear(2, { type: 'vote', vote: bench.vote(2, 'nullify', 1) });
    expect(tracesOf(effects, 'bad-message')).toEqual([{ from: 1, reason: 'a bad share in view 1' }]);
    bench.hear(1, { type: 'vote', vote: good });
    expect(bench.core.view).toBe(1);
    bench.hear(3, { type: 'vote', vote: bench.vote(3, 'nullify', 1) });
    expect(bench.core.view).toBe(2);
  });

  test('far ahead of the current view are not kept', () => {
    const bench = new Bench();
    for (let view = 2; view < 1_000; view += 1) {
      bench.hear(1, { type: 'vote', vote: bench.vote(1, 'nullify', view) });
    }
    expect(bench.core.rounds.size).toBeLessThan(20);
  });
});

describe('the view timeout', () => {
  test('is not spent while there is nothing to do', () => {
    const bench = new Bench();
    expect(timersSet(bench.take({ type: 'disconnected', peer: 1 }))).toEqual([]);
    expect(timersSet(bench.take({ type: 'submit', request: Uint8Array.of(1) }))).toContain('resend');
  });

  test('ends at once with a leader whose link is down while requests wait', () => {
    const bench = new Bench();
    bench.take({ type: 'submit', request: Uint8Array.of(1) });
    expect(votesIn(bench.take({ type: 'disconnected', peer: 1 }))).toEqual(['nullify 1']);
  });

  test('is kept with a leader whose proposal came before its link went down', () => {
    const bench = new Bench();
    bench.take({ type: 'submit', request: Uint8Array.of(1) });
    bench.propose(bench.block(1, 1, ['a']));
    expect(votesIn(bench.take({ type: 'disconnected', peer: 1 }))).toEqual([]);
  });

  test('doubles up to its bound with each view that times out, and shrinks back with each that succeeds', () => {
    const bench = new Bench();
    bench.take({ type: 'submit', request: Uint8Array.of(1) });
    const timeoutsMs: number[] = [];
    for (let view = 1; view <= 5; view += 1) {
      bench.take({ type: 'timer', timer: 'view' });
      bench.hear(1, { type: 'certificates', certificates: [bench.certificate('nullify', view)] });
      timeoutsMs.push(bench.core.currentTimeoutMs);
    }
    expect(timeoutsMs).toEqual([200, 400, 800, 800, 800]);
    const certificate = bench.certificate('notarize', 6, new Uint8Array(32).fill(1));
    bench.hear(1, { type: 'certificates', certificates: [certificate] });
    expect(bench.core.currentTimeoutMs).toBe(400);
  });

  test.each([
    [40, 100],
    [80, 200],
  ])(
    'after a view that took %i ms it is %i ms: half of it has to be enough, with time to spare',
    (tookMs, currentTimeoutMs) => {
      const bench = new Bench();
      bench.take({ type: 'submit', request: Uint8Array.of(1) });
      bench.take({ type: 'timer', timer: 'view' });
      expect(bench.core.currentTimeoutMs).toBe(200);
      bench.hear(1, { type: 'certificates', certificates: [bench.certificate('nullify', 1)] });
      const certificate = bench.certificate('notarize', 2, new Uint8Array(32).fill(1));
      const input = {
        type: 'message',
        from: 1,
        message: { type: 'certificates', certificates: [certificate] },
      } as const;
      step(bench.core, bench.core.nowMs + tookMs, input);
      expect(bench.core.view).toBe(3);
      expect(bench.core.currentTimeoutMs).toBe(currentTimeoutMs);
    },
  );
});

test('a request is urgent to a leader that has nothing to do, and rides with the votes for a block to one that has', () => {
  const bench = new Bench();
  const toldUrgently = (request: number) =>
    bench
      .take({ type: 'submit', request: Uint8Array.of(request) })
      .flatMap((effect) => (effect.type === 'forward' && effect.isAwaited ? effect.to : []));
  expect(toldUrgently(1)).toEqual([1]);
  bench.propose(bench.block(1, 1, ['a']));
  expect(toldUrgently(2)).toEqual([]);
});

test.each([
  ['as many requests as it may where they take no time', 0, 3],
  ['fewer where those before took longer than a leader has', 500, 1],
])('a leader proposes %s', (_, tookMs, count) => {
  const bench = new Bench();
  bench.block(1, 1, ['a', 'b', 'c']);
  fitBlocks(bench.core, tookMs);
  bench.hear(1, { type: 'submit', requests: [1, 2, 3, 4].map((byte) => Uint8Array.of(byte)) });
  // View 4 is this node's.
  const certificates = [1, 2, 3].map((view) => bench.certificate('nullify', view));
  const effects = bench.hear(1, { type: 'certificates', certificates });
  expect(tracesOf(effects, 'proposed')).toMatchObject([{ requests: count }]);
});

test('a finalized block on another chain than the last one stops the node for good', () => {
  const bench = new Bench();
  const [one, other] = [bench.block(1, 1, ['a']), bench.block(2, 2, ['b'])];
  bench.propose(one);
  bench.hear(1, { type: 'certificates', certificates: [bench.certificate('finalize', 1, one.digest)] });
  expect(bench.core.head.sealed.key).toBe(one.key);
  bench.hear(1, { type: 'certificates', certificates: [bench.certificate('finalize', 2, other.digest)] });
  const effects = bench.hear(1, { type: 'blocks', blocks: [other] });
  expect(tracesOf(effects, 'halted')).toHaveLength(1);
  expect(bench.hear(1, { type: 'submit', requests: [Uint8Array.of(1)] })).toEqual([]);
});

test('a node tells when a quorum goes out of its reach and comes back, once each', () => {
  const bench = new Bench();
  const told: unknown[] = [];
  for (const [type, peer] of [
    ['disconnected', 1],
    ['disconnected', 2],
    ['disconnected', 3],
    ['connected', 3],
    ['connected', 1],
    ['connected', 2],
  ] as const) {
    const effects = bench.take({ type, peer });
    told.push([tracesOf(effects, 'quorum-lost')[0], tracesOf(effects, 'quorum-reached')[0]]);
  }
  const [lost, reached] = [
    { connected: 1, needed: 2 },
    { connected: 2, needed: 2 },
  ];
  expect(told).toEqual([
    [undefined, undefined],
    [lost, undefined],
    [undefined, undefined],
    [undefined, undefined],
    [undefined, reached],
    [undefined, undefined],
  ]);
});

describe('a node whose requests are all final', () => {
  const asked = (effects: readonly Effect<Count>[]) =>
    effects.flatMap((effect) => (effect.type === 'send' && effect.message.type === 'status' ? [effect.to] : []));
  const finalize = (bench: Bench, view: number, proposer: number): SealedBlock => {
    const block = bench.block(view, proposer, [`r${view}`]);
    bench.propose(block);
    bench.hear(1, { type: 'certificates', certificates: [bench.certificate('notarize', view, block.digest)] });
    bench.hear(1, { type: 'certificates', certificates: [bench.certificate('finalize', view, block.digest)] });
    return block;
  };
  const tick = (bench: Bench) => bench.take({ type: 'timer', timer: 'resend' });

  test('asks those that have not said that they have the last block, once no block has followed for a tick', () => {
    const bench = new Bench();
    finalize(bench, 1, 1);
    expect(bench.core.resendTimer).toBe(true);
    const first = tick(bench);
    expect(asked(first)).toEqual([]);
    expect(timersSet(first)).toEqual(['resend']);
    const block = finalize(bench, 2, 2);
    expect(asked(tick(bench))).toEqual([]);

    const finalized = bench.certificate('finalize', 2, block.digest);
    const stands = { finalized, notarized: null, nullified: null, lacking: 0, votes: [] };
    bench.hear(3, { type: 'status', question: 0, answers: 1, ...stands });
    expect(asked(tick(bench))).toEqual([1, 2]);
  });

  test('leaves it at that after so many ticks, until there is another block', () => {
    const bench = new Bench();
    finalize(bench, 1, 1);
    let ticks = 0;
    const all: number[] = [];
    while (bench.core.resendTimer && ticks < 20) {
      ticks += 1;
      all.push(...asked(tick(bench)));
    }
    expect([ticks, all.length]).toEqual([1 + greatestSettling, 3 * greatestSettling]);
    finalize(bench, 2, 2);
    expect(bench.core.resendTimer).toBe(true);
    tick(bench);
    expect(asked(tick(bench))).toEqual([1, 2, 3]);
  });
});

describe('a node that lost its log', () => {
  const LAST_VIEW = 9;

  /** A peer says which view it is in, by default in answer to the question of this incarnation. */
  type Report = readonly [peer: number, view: number, isStale?: boolean];

  /** The peers finalize one view after the other. Returns the view whose finality lets the node vote again. */
  function votesAgainAfter(reports: readonly Report[]): number | null {
    const bench = new Bench([1, 2, 3], false, true);
    const own = ownStatus(bench.core, bench.core.question, 0);
    const effects = reports.flatMap(([peer, view, isStale]) => {
      const nullified = bench.certificate('nullify', view - 1);
      return bench.hear(peer, { ...own, question: 0, answers: own.question + (isStale ? 1 : 0), nullified });
    });
    for (let view = 1; view <= LAST_VIEW; view += 1) {
      const block = bench.block(view, leaderOf(bench.core.schedule, view), [`${view}`]);
      bench.core.chain.add(block);
      const certify = (kind: VoteKind) =>
        bench.hear(1, { type: 'certificates', certificates: [bench.certificate(kind, view, block.digest)] });
      effects.push(...certify('notarize'));
      expect(votesIn(effects)).toEqual([]);
      effects.push(...certify('finalize'));
      expect(bench.core.head.sealed.header.view).toBe(view);
      if (tracesOf(effects, 'voting').length > 0) {
        return view;
      }
    }
    return null;
  }

  // With a peer in view 5, this node may have been in view 6.
  test.each([1, 2, 3])('votes again once view 7 is final, if peer %i is in view 5 and the others lag', (ahead) => {
    expect(votesAgainAfter([1, 2, 3].map((peer) => [peer, peer === ahead ? 5 : 2]))).toBe(7);
  });

  test('does not vote again on the word of less than a quorum, however often they answer', () => {
    expect(votesAgainAfter([1, 2, 1, 2].map((peer) => [peer, 2]))).toBeNull();
  });

  test('counts no answer to the question of an earlier incarnation', () => {
    expect(votesAgainAfter([1, 2, 3].map((peer) => [peer, 2, peer === 3]))).toBeNull();
  });
});
