import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { soundRules } from '../rules.ts';
import { noLegs } from './flow-parts.ts';
import { createLedger } from './ledger.ts';
import type { Operation, ReadVersion, RegisterChange, Result } from './request.ts';
import { decodeRequest, encodeRequest, requestBounds, transactionBounds } from './request-codec.ts';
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

const write = (key: string, value: string | null): RegisterChange => ({ kind: 'write', key, value });
const append = (key: string, value: string): RegisterChange => ({ kind: 'append', key, value });
const transaction = (reads: readonly ReadVersion[], ...changes: readonly RegisterChange[]): Operation => ({
  kind: 'transaction',
  reads,
  changes,
});
const read = (...keys: readonly string[]): Operation => ({ kind: 'read-together', keys });

describe('a transaction', () => {
  test('changes several registers, one after the other, while what was read is as it was', () => {
    const { results } = run([
      write('x', 'a'),
      transaction([{ key: 'x', version: 1 }], append('x', 'b'), write('y', 'c'), append('x', 'd')),
      read('x', 'y', 'z'),
    ]);
    expect(results.slice(1)).toEqual([
      { kind: 'committed', versions: [2, 1, 3] },
      {
        kind: 'values',
        registers: [
          { value: 'abd', version: 3 },
          { value: 'c', version: 1 },
          { value: null, version: 0 },
        ],
      },
    ]);
  });

  test('changes nothing when one of its reads is out of date, and says which', () => {
    const reads = [
      { key: 'y', version: 0 },
      { key: 'x', version: 1 },
    ];
    const { results } = run([
      write('x', 'a'),
      write('x', 'b'),
      transaction(reads, write('y', 'c'), write('x', 'd')),
      read('x', 'y'),
    ]);
    expect(results.slice(2)).toEqual([
      { kind: 'conflict', key: 'x', read: 1, version: 2 },
      {
        kind: 'values',
        registers: [
          { value: 'b', version: 2 },
          { value: null, version: 0 },
        ],
      },
    ]);
  });

  test('changes nothing when one of its changes is refused', () => {
    const half = 'h'.repeat(requestBounds.valueBytes / 2);
    const { results } = run([
      write('x', half),
      transaction([], write('y', 'c'), append('x', half), append('x', '!')),
      read('y'),
    ]);
    expect(results.slice(1)).toEqual([
      { kind: 'refused', reason: 'changes[2]: the register would hold more than 30720 bytes' },
      { kind: 'values', registers: [{ value: null, version: 0 }] },
    ]);
  });

  test('is carried out over a stale read by a ledger that does not validate', () => {
    const rules = { ...noLegs.rules, ...soundRules.ledger, validatesReads: false };
    const broken = createLedger(hash, undefined, { ...noLegs, rules });
    const operations = [write('x', 'a'), transaction([{ key: 'x', version: 0 }], write('x', 'b'))];

    expect(run(operations).results[1]).toMatchObject({ kind: 'conflict' });
    expect(run(operations, broken.genesis(), broken).results[1]).toEqual({ kind: 'committed', versions: [2] });
  });
});

test('registers that are too much for one answer are not read together', () => {
  const full = 'f'.repeat(requestBounds.valueBytes);
  expect(run([write('x', full), write('y', 'é'), read('x'), read('x', 'y')]).results.slice(2)).toEqual([
    { kind: 'values', registers: [{ value: full, version: 1 }] },
    {
      kind: 'refused',
      reason: 'the registers hold more than 30720 bytes together: read fewer at once',
    },
  ]);
});

const key = fc.constantFrom('x', 'y', 'z');
const change: fc.Arbitrary<RegisterChange> = fc.oneof(
  fc.record({ kind: fc.constant('write' as const), key, value: fc.option(fc.constantFrom('1', '2')) }),
  fc.record({ kind: fc.constant('append' as const), key, value: fc.constantFrom('3', '4') }),
);
const operation: fc.Arbitrary<Operation> = fc.oneof(
  change,
  fc.record({ kind: fc.constant('read-together' as const), keys: fc.array(key, { maxLength: 4 }) }),
  fc.record({
    kind: fc.constant('transaction' as const),
    reads: fc.array(fc.record({ key, version: fc.nat(4) }), { maxLength: 3 }),
    changes: fc.array(change, { maxLength: 4 }),
  }),
);

test('any of them come to what they would on a plain map, and back from their encodings', async () => {
  await fc.assert(
    fc.property(fc.array(operation, { maxLength: 20 }), (operations) => {
      const registers = new Map<string, { readonly value: string | null; readonly version: number }>();
      const found = (name: string) => registers.get(name) ?? { value: null, version: 0 };
      const apply = ({ kind, key: name, value }: RegisterChange): number => {
        const { value: before, version } = found(name);
        registers.set(name, { value: kind === 'append' ? (before ?? '') + value : value, version: version + 1 });
        return version + 1;
      };
      const expected = operations.map((one): Result => {
        if (one.kind === 'read-together') {
          return { kind: 'values', registers: one.keys.map(found) };
        }
        if (one.kind !== 'transaction') {
          return { kind: 'written', version: apply(one as RegisterChange) };
        }
        const stale = one.reads.find(({ key: name, version }) => found(name).version !== version);
        return stale === undefined
          ? { kind: 'committed', versions: one.changes.map(apply) }
          : { kind: 'conflict', key: stale.key, read: stale.version, version: found(stale.key).version };
      });

      const { state, stateRoot: root, results } = run(operations);
      expect(results).toEqual(expected);
      expect(operations.map((one) => decodeRequest(encoded(one)).operation)).toEqual(operations);
      // With the table of answers, which every snapshot holds.
      expect(stateRoot(hash, throughSnapshot(hash, state))).toEqual(root);
    }),
  );
});

test.each<[string, Operation]>([
  ['operation.keys', read(...Array.from({ length: transactionBounds.registers + 1 }, () => 'x'))],
  ['operation.keys[1]', read('x', '')],
  ['operation.reads[0].version', transaction([{ key: 'x', version: -1 }])],
  ['operation.changes[1].value', transaction([], write('x', null), append('x', 'a'.repeat(31_000)))],
  ['operation.changes[0].kind', transaction([], { kind: 'erase', key: 'x' } as unknown as RegisterChange)],
])('what is out of bounds is refused by the name of its field, %s', (path, bad) => {
  expect(() => encoded(bad)).toThrow(expect.objectContaining({ name: 'Malformed', path }));
});
