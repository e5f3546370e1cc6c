import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { parseFlow } from '../flows/parse-flow.ts';
import { values } from '../merkle/map.ts';
import { createLedger } from './ledger.ts';
import type { Operation, Request } from './request.ts';
import { encodeRequest } from './request-codec.ts';
import { type LedgerState, stateRoot } from './state.ts';
import { throughSnapshot } from './testing/through-snapshot.ts';

const hash = (bytes: Uint8Array): Uint8Array => Uint8Array.from(createHash('sha256').update(bytes).digest());
const limits = { requestBytes: 64 * 1024, expiryViews: 10_000 };
const keptBytes = 8 * 1024;

/** A ledger at work: one block a view. */
class Chain {
  readonly ledger: ReturnType<typeof createLedger>;
  state: LedgerState;
  view = 0;
  sequence = 0;

  constructor(kept?: number) {
    this.ledger = createLedger(hash, { ...limits, keptBytes: kept });
    this.state = this.ledger.genesis();
  }

  request(operation: Operation, views = 50): Request {
    this.sequence += 1;
    return { client: 'c', sequence: this.sequence, expiresAfterView: this.view + views, operation };
  }

  run(...requests: readonly Request[]): void {
    this.view += 1;
    const position = { view: this.view, parentView: this.view - 1, height: this.view, proposer: 0 };
    this.state = this.ledger.execute(this.state, position, requests.map(encodeRequest)).state;
  }

  admits = (request: Request): boolean => this.ledger.admits(this.state, this.view + 1, encodeRequest(request));
}

const flow = parseFlow('id: f\nversion: "1"\nowner: o\nsteps: [{ id: a, type: event-trigger, event: go }]');
const start = (chain: Chain) =>
  chain.request({ kind: 'start-flow', flow: 'f', version: null, input: 'x'.repeat(500), startedAtMs: 0 });

/** Executions that end as soon as they have begun, two in each view. */
function runFlows(chain: Chain, count: number): void {
  chain.run(chain.request({ kind: 'create-flow', flow }));
  for (let ended = 0; ended < count; ended += 2) {
    chain.run(start(chain), start(chain));
    chain.run(chain.request({ kind: 'publish-event', event: 'go', payload: null }));
  }
}

const endedIn = ({ state }: Chain): number[] =>
  [...values(state.executions)].map(({ endedInView }) => endedInView ?? -1).sort((one, other) => one - other);

describe('executions that are over', () => {
  test('take no more than they may: the oldest go, those of one view together', () => {
    const chain = new Chain(keptBytes);
    runFlows(chain, 60);
    const kept = endedIn(chain);
    expect(kept.length).toBeGreaterThan(4);
    expect(kept.at(-1)).toBe(chain.view);
    expect(kept).toEqual(kept.filter((view) => view > chain.view - kept.length).toSorted((a, b) => a - b));
    expect(new Set(kept).size * 2).toBe(kept.length);
    // What came over it in the last block goes with the next.
    chain.run();
    expect(chain.state.executions?.bytes).toBeLessThanOrEqual(keptBytes);
  });

  test('are the same ones for a node that has the state from a snapshot', () => {
    const chain = new Chain(keptBytes);
    runFlows(chain, 40);
    const other = new Chain(keptBytes);
    other.state = throughSnapshot(hash, chain.state);
    other.view = chain.view;
    other.sequence = chain.sequence;
    for (const one of [chain, other]) {
      runFlows(one, 12);
    }
    expect(stateRoot(hash, other.state)).toEqual(stateRoot(hash, chain.state));
  });

  test('stay all in a cluster without this bound', () => {
    const chain = new Chain();
    runFlows(chain, 60);
    expect(endedIn(chain)).toHaveLength(60);
  });

  test('make room for nobody who is still at work', () => {
    const chain = new Chain(keptBytes);
    chain.run(chain.request({ kind: 'create-flow', flow }));
    for (let begun = 0; begun < 30; begun += 1) {
      chain.run(start(chain));
    }
    expect(endedIn(chain)).toEqual(Array.from({ length: 30 }, () => -1));
  });
});

test.each([
  ['is refused', keptBytes, { kind: 'refused', reason: 'its name belongs to another request' }],
  [
    'has the answer of the first, as it always had, in a cluster without this bound',
    undefined,
    { kind: 'written', version: 1 },
  ],
])('another request of a name in one block %s', (_, kept, result) => {
  const chain = new Chain(kept);
  const first = chain.request({ kind: 'write', key: 'a', value: '1' });
  const other: Request = { ...first, operation: { kind: 'write', key: 'b', value: '2' } };
  chain.run(first, other);
  expect(chain.state.block.results).toEqual([{ kind: 'written', version: 1 }, result]);
  expect([...values(chain.state.registers)].map(({ key }) => key)).toEqual(['a']);
});

describe('answers', () => {
  test('are remembered without what was read, which may be more than all else', () => {
    for (const [kept, kind] of [
      [keptBytes, 'was-read'],
      [undefined, 'value'],
    ] as const) {
      const chain = new Chain(kept);
      chain.run(chain.request({ kind: 'write', key: 'k', value: 'v'.repeat(10_000) }));
      chain.run(chain.request({ kind: 'read', key: 'k' }));
      const kinds = [...values(chain.state.answers)].map(({ result }) => result.kind);
      expect(kinds.sort()).toEqual([kind, 'written'].sort());
    }
  });

  test('fill no more than half of their room with requests that expire late, and those that expire soon always fit', () => {
    const chain = new Chain(keptBytes);
    const write = { kind: 'write', key: 'k', value: 'v' } as const;
    const admitted = (views: number): number => {
      for (let count = 0; ; count += 1) {
        const request = chain.request(write, views);
        if (!chain.admits(request) || count === 500) {
          return count;
        }
        chain.run(request);
      }
    };
    admitted(limits.expiryViews);
    expect((chain.state.answers?.bytes ?? 0) / keptBytes).toBeCloseTo(0.5, 1);
    admitted(limits.expiryViews / 2);
    expect((chain.state.answers?.bytes ?? 0) / keptBytes).toBeCloseTo(0.75, 1);
    expect(admitted(900)).toBe(500);
  });
});
