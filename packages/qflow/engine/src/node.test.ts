import { createWorld, healthyLink, type World } from '@qflow/simulation';
import { describe, expect, test } from 'vitest';
import { cidOf, raw } from './blocks/cid.ts';
import { blocksFolder } from './blocks/disk.ts';
import { encode } from './codec/codec.ts';
import {
  type BlockSettings,
  defaultBlocks,
  defaultLimits,
  type EngineConfiguration,
  type Limits,
} from './configuration.ts';
import { messageCodec } from './consensus/messages.ts';
import { signVote } from './consensus/signatures.ts';
import { statementBytes } from './consensus/statement.ts';
import { initializeLog } from './consensus/vote-log.ts';
import type { Node } from './contract.ts';
import type { Answer } from './ledger/answer.ts';
import { verifyAnswer } from './ledger/proof.ts';
import type { Operation, Request } from './ledger/request.ts';
import { encodeRequest } from './ledger/request-codec.ts';
import { createNode } from './node.ts';

const place = { cluster: 'nodes', epoch: 1 };

class Nodes {
  readonly world: World;
  readonly nodes: Node[] = [];
  readonly #limits: Limits;
  readonly #blocks: BlockSettings;

  constructor(limits: Partial<Limits> = {}, blocks = defaultBlocks) {
    this.#blocks = blocks;
    this.world = createWorld({ seed: 5, nodes: 4 });
    this.#limits = { ...defaultLimits, ...limits };
    for (let self = 0; self < 4; self += 1) {
      const ports = this.world.node(self);
      initializeLog(ports.storage, this.#configuration(self), ports.crypto);
      this.nodes.push(createNode(ports, this.#configuration(self)));
    }
    this.world.run({ untilMs: 100 });
  }

  restart(self: number): void {
    this.world.crash(self);
    this.nodes[self] = createNode(this.world.restart(self), this.#configuration(self));
  }

  /** What the node answers within a virtual second; undefined when it does not. */
  ask(index: number, request: Request): Answer | undefined {
    let heard: Answer | undefined;
    this.nodes[index]?.submit(request, (answer) => {
      heard = answer;
    });
    this.world.run({ untilMs: this.world.clock.monotonicMs() + 1_000, until: () => heard !== undefined });
    return heard;
  }

  #configuration(self: number): EngineConfiguration {
    const timing = { viewTimeoutMs: 100, greatestViewTimeoutMs: 800, blockIntervalMs: 5, resendMs: 50 };
    return { ...place, validators: 4, self, timing, limits: this.#limits, blocks: this.#blocks };
  }
}

const request = (sequence: number, operation: Operation, expiresAfterView = 1_000): Request => ({
  client: 'tester',
  sequence,
  expiresAfterView,
  operation,
});
const write = (value: string): Operation => ({ kind: 'write', key: 'k', value });
const isBlock = (path: string): boolean => path.startsWith(`${blocksFolder}/`);
const nameTaken: Answer = { outcome: 'fail', reason: 'name-taken' };

describe('a node', () => {
  test('answers with a proof that convinces whoever holds the cluster’s keys', () => {
    const cluster = new Nodes();
    const asked = request(1, write('a'));
    const answer = cluster.ask(0, asked);
    expect(answer).toMatchObject({ outcome: 'ok', result: { kind: 'written', version: 1 } });
    if (answer?.outcome === 'ok') {
      expect(verifyAnswer(cluster.world.verifier, place, asked, answer.result, answer.proof)).toEqual({ valid: true });
    }
  });

  test('answers a repeated request from the table, at any node and after a restart, with a proof', () => {
    const cluster = new Nodes();
    const asked = request(1, write('a'));
    cluster.ask(0, asked);
    cluster.ask(0, request(2, write('b')));
    cluster.world.run({ untilMs: cluster.world.clock.monotonicMs() + 500 });
    cluster.restart(2);
    for (const index of [0, 1, 2]) {
      const again = cluster.ask(index, asked);
      expect(again).toMatchObject({ outcome: 'ok', request: asked, result: { kind: 'written', version: 1 } });
      if (again?.outcome === 'ok') {
        expect(verifyAnswer(cluster.world.verifier, place, asked, again.result, again.proof)).toEqual({ valid: true });
      }
    }
    expect(cluster.ask(3, request(3, { kind: 'read', key: 'k' }))).toMatchObject({
      result: { value: 'b', version: 2 },
    });
  });

  test('answers each of those who wait for one request, and not those who withdrew', () => {
    const cluster = new Nodes();
    const heard: string[] = [];
    const asked = request(1, write('a'));
    cluster.nodes[0]?.submit(asked, () => heard.push('first'));
    cluster.nodes[0]?.submit(asked, () => heard.push('second')).withdraw();
    cluster.nodes[0]?.submit(asked, () => heard.push('third'));
    cluster.world.run({ untilMs: cluster.world.clock.monotonicMs() + 1_000 });
    expect(heard).toEqual(['first', 'third']);
  });

  test('says that a request expired once its last view is final without it', () => {
    const cluster = new Nodes();
    for (let sequence = 1; sequence <= 5; sequence += 1) {
      cluster.ask(0, request(sequence, write('a')));
    }
    expect(cluster.ask(0, request(9, write('b'), 2))).toEqual({ outcome: 'fail', reason: 'expired' });
  });

  test('refuses what may never be carried out', () => {
    const cluster = new Nodes({ expiryViews: 50, requestBytes: 100 });
    const refused = { outcome: 'fail', reason: 'refused' };
    expect(cluster.ask(0, request(1, write('a'), 51))).toEqual(refused);
    expect(cluster.ask(0, request(1, write('a'.repeat(200)), 20))).toEqual(refused);
    expect(cluster.ask(0, { ...request(1, write('a'), 20), client: 'not a name' })).toEqual(refused);
  });

  test('says at once when too many requests wait', () => {
    const cluster = new Nodes({ pendingRequests: 3 });
    const reasons: string[] = [];
    for (let sequence = 1; sequence <= 10; sequence += 1) {
      cluster.nodes[0]?.submit(request(sequence, write('a')), (answer) => {
        reasons.push(answer.outcome === 'fail' ? answer.reason : 'ok');
      });
    }
    cluster.world.run({ untilMs: cluster.world.clock.monotonicMs() + 2_000 });
    expect(reasons.filter((reason) => reason === 'overloaded')).toHaveLength(7);
    expect(reasons.filter((reason) => reason === 'ok')).toHaveLength(3);
  });

  test('has room for its own clients, however much a peer forwards', () => {
    const cluster = new Nodes({ pendingRequests: 10 });
    const { crypto, network } = cluster.world.node(3);
    const requests = Array.from({ length: 20 }, (_, sequence) =>
      encodeRequest({ ...request(sequence, write('flood')), client: 'flood' }),
    );
    network.send(0, encode(messageCodec(crypto.hash), { type: 'submit', requests }), 'requests');
    cluster.world.run({ until: () => (cluster.nodes[0]?.status().pendingRequests ?? 0) > 0 });
    expect(cluster.ask(0, request(1, write('a')))).toMatchObject({ outcome: 'ok' });
  });

  test('lets a request that waits already be asked for again, however many wait', () => {
    const cluster = new Nodes({ pendingRequests: 1 });
    const outcomes: string[] = [];
    for (const sequence of [1, 1, 2]) {
      cluster.nodes[0]?.submit(request(sequence, write('a')), ({ outcome }) => outcomes.push(`${sequence} ${outcome}`));
    }
    cluster.world.run({ untilMs: cluster.world.clock.monotonicMs() + 1_000 });
    expect(outcomes).toEqual(['2 fail', '1 ok', '1 ok']);
  });

  test('carries out one of two requests of one name, and refuses the other to whoever waits for it', () => {
    const cluster = new Nodes();
    const heard: Answer[] = [];
    for (const value of ['a', 'b']) {
      cluster.nodes[0]?.submit(request(1, write(value)), (answer) => heard.push(answer));
    }
    cluster.world.run({ untilMs: cluster.world.clock.monotonicMs() + 1_000 });
    expect(heard).toHaveLength(2);
    expect(heard[0]).toMatchObject({ outcome: 'ok', request: request(1, write('a')), result: { version: 1 } });
    expect(heard[1]).toEqual(nameTaken);
    expect(cluster.ask(1, request(2, { kind: 'read', key: 'k' }))).toMatchObject({
      result: { value: 'a', version: 1 },
    });
  });

  test('refuses a request whose name somebody has used for another, at whichever node', () => {
    const cluster = new Nodes();
    cluster.ask(3, request(1, { kind: 'write', key: 'theirs', value: 'x' }));
    for (const index of [3, 0]) {
      expect(cluster.ask(index, request(1, write('mine')))).toEqual(nameTaken);
    }
    expect(cluster.ask(0, request(2, { kind: 'read', key: 'k' }))).toMatchObject({ result: { value: null } });
  });

  test('does not say that a request will never happen which may outlive the one that has its name', () => {
    const cluster = new Nodes();
    cluster.ask(0, request(1, write('a'), 50));
    expect(cluster.ask(0, request(1, write('b'), 51))).toEqual({
      outcome: 'info',
      reason: 'name-taken',
      result: null,
    });
  });

  test('knows a request again that comes with another expiry', () => {
    const cluster = new Nodes();
    const asked = request(1, write('a'), 50);
    cluster.ask(0, asked);
    expect(cluster.ask(1, { ...asked, expiresAfterView: 60 })).toMatchObject({
      outcome: 'ok',
      request: asked,
      result: { kind: 'written', version: 1 },
    });
  });

  test('brings a contradiction that it heard before all, and the seat of the Byzantine node is in quarantine', () => {
    const cluster = new Nodes();
    const quarantined: unknown[] = [];
    cluster.world.onTrace(({ node, event, value }) => {
      if (event === 'seat-quarantined') {
        quarantined.push([node, (value as { seat: number }).seat]);
      }
    });
    const { crypto, network } = cluster.world.node(3);
    for (const byte of [1, 2]) {
      const said = { kind: 'notarize', view: 2, digest: new Uint8Array(32).fill(byte) } as const;
      const vote = { ...said, ...signVote(crypto, statementBytes(place, said), 'notarize', false) };
      network.send(0, encode(messageCodec(crypto.hash), { type: 'vote', vote }), 'consensus');
    }
    cluster.world.run({ untilMs: cluster.world.clock.monotonicMs() + 1_000 });
    expect(quarantined.sort()).toEqual([0, 1, 2, 3].map((node) => [node, 3]));
  });

  test('reports where it stands', () => {
    const cluster = new Nodes();
    cluster.ask(0, request(1, write('a')));
    const status = cluster.nodes[0]?.status();
    expect(status).toMatchObject({ connected: [1, 2, 3], condition: 'voting', finalized: { height: 1, view: 1 } });
    expect(status?.finalized.digest).toMatch(/^[0-9a-f]{64}$/);
  });

  test('that reaches no quorum refuses at once, and takes requests again when it does', () => {
    const cluster = new Nodes();
    const { network } = cluster.world;
    for (const peer of [1, 2]) {
      network.cut(0, peer);
      network.cut(peer, 0);
    }
    cluster.world.run({ until: () => cluster.nodes[0]?.status().reachesQuorum === false });
    expect(cluster.ask(0, request(1, write('a')))).toEqual({ outcome: 'fail', reason: 'no-quorum' });
    expect(cluster.ask(3, request(2, write('a')))).toMatchObject({ outcome: 'ok' });

    network.heal(0, 1);
    network.heal(1, 0);
    cluster.world.run({ until: () => cluster.nodes[0]?.status().reachesQuorum === true });
    expect(cluster.ask(0, request(1, write('a')))).toMatchObject({ outcome: 'ok' });
  });

  test('whose disk refuses says so, answers nothing that it cannot keep, and serves again when it can', () => {
    const cluster = new Nodes();
    cluster.world.disk(0).failWrites('EIO');
    expect(cluster.ask(0, request(1, write('a')))).toBeUndefined();
    expect(cluster.nodes[0]?.status().condition).toBe('failing');
    expect(cluster.ask(0, request(2, write('a')))).toEqual({ outcome: 'fail', reason: 'storage-failed' });
    cluster.world.disk(0).failWrites(null);
    cluster.world.run({ until: () => cluster.nodes[0]?.status().condition === 'voting' });
    expect(cluster.ask(0, request(3, write('b')))).toMatchObject({ outcome: 'ok' });
  });

  test('whose disk refuses does not say of a request that waits there already that it failed', () => {
    const cluster = new Nodes();
    const asked = request(1, write('a'));
    cluster.world.disk(0).failWrites('EIO');
    cluster.ask(0, asked);
    expect(cluster.nodes[0]?.status()).toMatchObject({ condition: 'failing', pendingRequests: 1 });

    const heard: Answer[] = [];
    cluster.nodes[0]?.submit(asked, (answer) => heard.push(answer));
    cluster.world.disk(0).failWrites(null);
    cluster.world.run({ untilMs: cluster.world.clock.monotonicMs() + 5_000, until: () => heard.length > 0 });

    expect(heard).toMatchObject([{ outcome: 'ok', result: { kind: 'written', version: 1 } }]);
  });

  test('does not refuse a request that comes again while its block is on the way, and its last view is over', () => {
    const { world, nodes } = new Nodes({ pendingRequests: 1 });
    const node = nodes[0]!;
    for (const from of nodes.keys()) {
      for (const to of nodes.keys())
        if (from !== to) world.network.setQuality(from, to, { ...healthyLink, delayMs: 25, jitterMs: 10 });
    }
    const outcomes = Array.from({ length: 20 }, (_, sequence) => {
      world.run({ untilMs: world.clock.monotonicMs() + 500 });
      const asked = request(sequence, write('a'), node.status().view);
      const heard = new Set<Answer['outcome']>();
      while (heard.size === 0) {
        node.submit(asked, ({ outcome }) => heard.add(outcome));
        node.submit({ ...request(sequence, write('b')), client: 'takes-the-room' }, () => undefined);
        world.run({ untilMs: world.clock.monotonicMs() + 5 });
      }
      world.run({ untilMs: world.clock.monotonicMs() + 500 });
      return [...heard].sort().join(' and ');
    });

    expect(outcomes).toContain('ok');
    expect(outcomes).not.toContain('fail and ok');
  });

  test('keeps a block whose pin waits for the ledger, while it collects another', () => {
    const cluster = new Nodes({}, { ...defaultBlocks, unpinnedMs: 500 });
    const { world, nodes } = cluster;
    const [awaited, other] = [Uint8Array.of(1), Uint8Array.of(2)];
    const blocksOnDisks = () =>
      new Set(nodes.flatMap((_, index) => [...world.disk(index).contents().keys()].filter(isBlock)));
    for (const content of [awaited, other]) {
      nodes[0]?.blocks.put(content, () => undefined);
    }
    world.run({ untilMs: world.clock.monotonicMs() + 100 });
    expect(blocksOnDisks().size).toBe(2);

    // Two nodes cannot vote, and stay linked.
    for (const index of [2, 3]) {
      world.disk(index).failWrites('EIO');
    }
    const digest = world.verifier.hash(awaited);
    expect(cluster.ask(0, request(1, { kind: 'pin', codec: raw, blocks: [{ digest, size: 1 }] }))).toBeUndefined();

    expect([...blocksOnDisks()]).toEqual([`${blocksFolder}/${cidOf(digest)}`]);
  });
});
