import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { soundRules } from '../rules.ts';
import { noLegs } from './flow-parts.ts';
import { createLedger } from './ledger.ts';
import type { Operation, Result, Seen } from './request.ts';
import { decodeRequest, encodeRequest, lockBounds } from './request-codec.ts';
import { type LedgerState, stateRoot } from './state.ts';
import { throughSnapshot } from './testing/through-snapshot.ts';

const hash = (bytes: Uint8Array): Uint8Array => Uint8Array.from(createHash('sha256').update(bytes).digest());
const ledger = createLedger(hash);

let sequence = 0;
const encoded = (operation: Operation): Uint8Array =>
  encodeRequest({ client: 'c', sequence: sequence++, expiresAfterView: 100, operation });

const run = (operations: readonly Operation[], state: LedgerState = ledger.genesis(), on = ledger) => {
  const position = { view: 1, parentView: 0, height: 1, proposer: 0 };
  const executed = on.execute(state, position, operations.map(encoded));
  return { ...executed, results: executed.state.block.results };
};

const acquire = (holder: string, seen: Seen | null = null, lock = 'l'): Operation => ({
  kind: 'acquire-lock',
  lock,
  holder,
  leaseMs: 300,
  seen,
});
const renew = (token: number, lock = 'l'): Operation => ({ kind: 'renew-lock', lock, token });
const release = (token: number, lock = 'l'): Operation => ({ kind: 'release-lock', lock, token });
const write = (value: string, token: number, lock = 'l'): Operation => ({
  kind: 'guarded-write',
  key: 'r',
  value,
  guard: { lock, token },
});

const held = (token: number, renewals = 0): Result => ({ kind: 'lock-held', token, renewals });
const taken = (holder: string, token: number, renewals = 0): Result => ({
  kind: 'lock-taken',
  holder,
  token,
  renewals,
  leaseMs: 300,
});
const stale = (newest: number): Result => ({ kind: 'stale-token', newest });

describe('a lock', () => {
  test('belongs to one holder until that one releases it, and each holder gets a greater token', () => {
    const { results } = run([
      acquire('a'),
      acquire('b'),
      release(1),
      acquire('b'),
      acquire('a'),
      acquire('a', null, 'm'),
    ]);
    expect(results).toEqual([held(1), taken('a', 1), { kind: 'lock-released' }, held(2), taken('b', 2), held(1)]);
  });

  test('is taken from a holder only by who saw it as it still is', () => {
    const { results } = run([
      acquire('a'),
      renew(1),
      acquire('b', { token: 1, renewals: 0 }),
      acquire('b', { token: 1, renewals: 1 }),
      acquire('c', { token: 1, renewals: 1 }),
    ]);
    expect(results).toEqual([held(1), held(1, 1), taken('a', 1, 1), held(2), taken('b', 2)]);
  });

  test('knows no more of a holder from whom it was taken, nor of one who released it', () => {
    const seen = { token: 1, renewals: 0 };
    const { results } = run([renew(1), acquire('a'), acquire('b', seen), renew(1), release(1), release(2), renew(2)]);
    expect(results.slice(3)).toEqual([stale(2), stale(2), { kind: 'lock-released' }, stale(2)]);
    expect(results[0]).toEqual(stale(0));
  });
});

describe('a guarded write', () => {
  const operations = [
    acquire('a'),
    write('of a', 1),
    acquire('b', { token: 1, renewals: 0 }),
    // Before b has written anything: only the lock knows of b.
    write('late', 1),
    write('of b', 2),
    release(2),
    write('after', 2),
    write('of nobody', 0, 'never taken'),
  ];

  test('is carried out only while its lock is held under its token', () => {
    const { results } = run([...operations, { kind: 'read', key: 'r' }]);
    expect(results.filter((result) => !/^lock/.test(result!.kind))).toEqual([
      { kind: 'written', version: 1 },
      stale(2),
      { kind: 'written', version: 2 },
      stale(2),
      stale(0),
      { kind: 'value', value: 'of b', version: 2 },
    ]);
  });

  test('is carried out for anybody by a ledger that checks no tokens', () => {
    const rules = { ...noLegs.rules, ...soundRules.ledger, checksTokens: false };
    const broken = createLedger(hash, undefined, { ...noLegs, rules });
    const { results } = run(operations, broken.genesis(), broken);
    expect(results.filter((result) => result!.kind === 'written')).toHaveLength(5);
  });
});

const lock = fc.constantFrom('l', 'm');
const token = fc.nat(4);
const seen = fc.option(fc.record({ token, renewals: fc.nat(1) }));
const anyOperation: fc.Arbitrary<Operation> = fc.oneof(
  fc.tuple(fc.constantFrom('a', 'b'), seen, lock).map((asked) => acquire(...asked)),
  fc.tuple(token, lock).map((asked) => renew(...asked)),
  fc.tuple(token, lock).map((asked) => release(...asked)),
  fc.tuple(fc.constantFrom('1', '2'), token, lock).map((asked) => write(...asked)),
);

test('whatever is asked, no token is given twice, none is good after a greater one, and all comes back from its encoding', async () => {
  await fc.assert(
    fc.property(fc.array(anyOperation, { maxLength: 30 }), (operations) => {
      const { state, stateRoot: root, results } = run(operations);
      const newest = new Map<string, number>();
      operations.forEach((operation, place) => {
        const { kind } = results[place]!;
        if (operation.kind === 'acquire-lock' && kind === 'lock-held') {
          const { token: given } = results[place] as Extract<Result, { kind: 'lock-held' }>;
          expect(given).toBe((newest.get(operation.lock) ?? 0) + 1);
          newest.set(operation.lock, given);
        }
        if (operation.kind === 'guarded-write' && kind === 'written') {
          expect(operation.guard.token).toBe(newest.get(operation.guard.lock));
        }
      });
      expect(operations.map((one) => decodeRequest(encoded(one)).operation)).toEqual(operations);
      expect(stateRoot(hash, throughSnapshot(hash, state))).toEqual(root);
    }),
  );
});

test.each<[string, Operation]>([
  ['operation.lock', acquire('a', null, '')],
  ['operation.holder', acquire('two words')],
  ['operation.leaseMs', { ...acquire('a'), leaseMs: lockBounds.leaseMs + 1 } as Operation],
  ['operation.seen.token', acquire('a', { token: -1, renewals: 0 })],
  ['operation.guard.token', write('x', 0.5)],
])('what is out of bounds is refused by the name of its field, %s', (path, bad) => {
  expect(() => encoded(bad)).toThrow(expect.objectContaining({ name: 'Malformed', path }));
});
