import { createWorld, type Traced, type World } from '@qflow/simulation';
import { beforeEach, describe, expect, test } from 'vitest';
import { encode } from '../codec/codec.ts';
import { defaultLimits, type EngineConfiguration } from '../configuration.ts';
import { messageCodec } from '../consensus/messages.ts';
import { signVote } from '../consensus/signatures.ts';
import { statementBytes } from '../consensus/statement.ts';
import { initializeLog } from '../consensus/vote-log.ts';
import type { Node } from '../contract.ts';
import type { Answer } from '../ledger/answer.ts';
import type { Operation } from '../ledger/request.ts';
import { createNode } from '../node.ts';
import { type Rules, soundRules } from '../rules.ts';
import { approve } from './approval.ts';

const byzantineNode = 3;
const place = { cluster: 'seats', epoch: 1 };

/** Four validators, the last of which voted for two blocks in one view. */
class Convicted {
  readonly world: World = createWorld({ seed: 3, nodes: 4 });
  readonly events: Traced[] = [];
  readonly nodes: readonly Node[];
  #sequence = 0;

  constructor(rules: Rules = soundRules) {
    this.world.onTrace((traced) => this.events.push(traced));
    this.nodes = [0, 1, 2, 3].map((self) => {
      const ports = this.world.node(self);
      initializeLog(ports.storage, configuration(self), ports.crypto);
      return createNode(ports, configuration(self), rules);
    });
    this.run(100);
    const { crypto, network } = this.world.node(byzantineNode);
    for (const byte of [1, 2]) {
      const said = { kind: 'notarize', view: 2, digest: new Uint8Array(32).fill(byte) } as const;
      const vote = { ...said, ...signVote(crypto, statementBytes(place, said), 'notarize', false) };
      network.send(0, encode(messageCodec(crypto.hash), { type: 'vote', vote }), 'consensus');
    }
    this.run(2_000, () => this.said('seat-quarantined').length === 4);
  }

  run(forMs: number, until?: () => boolean): void {
    this.world.run({ untilMs: this.world.clock.monotonicMs() + forMs, ...(until === undefined ? {} : { until }) });
  }

  ask(operation: Operation, node = 0): Answer | undefined {
    let heard: Answer | undefined;
    this.#sequence += 1;
    const request = { client: 'tester', sequence: this.#sequence, expiresAfterView: 1_000, operation };
    this.nodes[node]?.submit(request, (answer) => {
      heard = answer;
    });
    this.run(5_000, () => heard !== undefined);
    return heard;
  }

  write(times: number): void {
    for (let time = 0; time < times; time += 1) {
      expect(this.ask({ kind: 'write', key: 'k', value: `${time}` })).toMatchObject({ outcome: 'ok' });
    }
  }

  release(): void {
    const since = this.said('seat-quarantined')[0]?.value as { readonly view: number };
    const change = { kind: 'release', seat: byzantineNode, sinceView: since.view } as const;
    for (const seat of [0, 1, 2]) {
      this.ask({ kind: 'approve', ...approve(this.world.node(seat).crypto, place, change) });
    }
    this.run(100);
  }

  /** Whether a change of a document at one node gets to another. */
  passesOn(from: number, to: number): boolean {
    const name = `of-${from}-for-${to}`;
    this.nodes[from]?.documents.update(name, [{ field: 'f', value: 'v' }], () => undefined);
    this.run(3_000, () => this.nodes[to]?.documents.read(name) !== null);
    return this.nodes[to]?.documents.read(name) !== null;
  }

  said(event: string): readonly Traced[] {
    return this.events.filter((traced) => traced.event === event);
  }
}

function configuration(self: number): EngineConfiguration {
  const timing = { viewTimeoutMs: 100, greatestViewTimeoutMs: 800, blockIntervalMs: 5, resendMs: 50 };
  return { ...place, validators: 4, self, timing, limits: defaultLimits };
}

describe('a seat in quarantine', () => {
  let cluster: Convicted;
  beforeEach(() => {
    cluster = new Convicted();
  });
  const proposers = () => new Set(cluster.said('proposed').map(({ node }) => node));

  test('leads no more', () => {
    cluster.write(2);
    cluster.events.length = 0;
    cluster.write(12);
    expect(proposers()).toEqual(new Set([0, 1, 2]));
  });

  test('votes on, so that another may be down', () => {
    cluster.world.crash(1);
    cluster.write(5);
    expect(cluster.said('vote').some(({ node }) => node === byzantineNode)).toBe(true);
  });

  test('is not heard about documents, and hears nothing of them', () => {
    expect(cluster.passesOn(0, 1)).toBe(true);
    expect(cluster.passesOn(byzantineNode, 0)).toBe(false);
    expect(cluster.passesOn(0, byzantineNode)).toBe(false);
  });

  test('is back in all of it when n − f seats have released it', () => {
    expect(cluster.passesOn(byzantineNode, 0)).toBe(false);
    cluster.release();
    expect(cluster.said('seat-released')).toHaveLength(4);
    expect(cluster.passesOn(byzantineNode, 0)).toBe(true);
    cluster.events.length = 0;
    cluster.write(12);
    expect(proposers()).toEqual(new Set([0, 1, 2, 3]));
  });
});

test('a seat loses nothing where evidence has no effect: a broken rule shows', () => {
  const cluster = new Convicted({ ...soundRules, ledger: { ...soundRules.ledger, actsOnEvidence: false } });
  expect(cluster.said('seat-quarantined')).toHaveLength(4);
  expect(cluster.passesOn(byzantineNode, 0)).toBe(true);
  cluster.write(12);
  expect(cluster.said('proposed').some(({ node }) => node === byzantineNode)).toBe(true);
});
