import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { cidOf } from '../blocks/cid.ts';
import { defaultLimits } from '../configuration.ts';
import { domain, hashOf } from '../merkle/domain.ts';
import { createLedger } from './ledger.ts';
import type { Operation } from './request.ts';
import { encodeRequest } from './request-codec.ts';
import { type LedgerState, stateRoot } from './state.ts';

const hash = (bytes: Uint8Array): Uint8Array => Uint8Array.from(createHash('sha256').update(bytes).digest());
const ledger = createLedger(hash, defaultLimits);
const [root, part] = [hash(Uint8Array.of(1)), hash(Uint8Array.of(2))];
const blocks = [
  { digest: root, size: 100 },
  { digest: part, size: 7 },
];
const pin: Operation = { kind: 'pin', codec: 0x70, blocks };
const unpin: Operation = { kind: 'unpin', block: root };

/** Carries out one operation a block, and gives back what each came to. */
function run(...operations: readonly Operation[]) {
  let state: LedgerState = ledger.genesis();
  const results = operations.map((operation, sequence) => {
    const position = { view: sequence + 1, parentView: sequence, height: sequence + 1, proposer: 0 };
    const request = encodeRequest({ client: 'c', sequence, expiresAfterView: 100, operation });
    state = ledger.execute(state, position, [request]).state;
    return state.block.results[0];
  });
  return { state, results };
}

test('a pin says how much is kept, until it is taken away', () => {
  const { state, results } = run(pin, pin, unpin, unpin);
  const cid = cidOf(root, 0x70);

  expect(results).toEqual([
    { kind: 'pinned', cid, blocks: 2, bytes: 107 },
    { kind: 'pinned', cid, blocks: 2, bytes: 107 },
    { kind: 'unpinned', cid },
    { kind: 'refused', reason: 'this block is not pinned' },
  ]);
  expect(state.pins).toBe(null);
});

test('a state without pins has a root over the first seven sections', () => {
  const { genesis } = ledger;
  const empty = hashOf(hash, domain.mapEmpty);
  expect(stateRoot(hash, genesis())).toEqual(hashOf(hash, domain.state, ...Array(7).fill(empty)));
});

test('a state with pins comes back whole from a snapshot', () => {
  const { state } = run({ kind: 'write', key: 'k', value: 'v' }, pin);
  const expected = stateRoot(hash, state);

  const snapshots = ledger.snapshots;
  const outline = snapshots?.outline(state, 64) ?? [];
  const pieces = outline.map((piece) => snapshots?.write(state, piece) as Uint8Array);
  expect(snapshots?.rootOf(outline)).toEqual(expected);
  expect(snapshots?.assemble(outline, pieces).stateRoot).toEqual(expected);
});

test('a pin of nothing, and one of a block that is too large, have no form', () => {
  const encode = (operation: Operation) => () =>
    encodeRequest({ client: 'c', sequence: 0, expiresAfterView: 1, operation });
  expect(encode({ ...pin, blocks: [] })).toThrow('operation.blocks: has to have at least 1 items');
  expect(encode({ ...pin, blocks: [{ digest: root, size: 2 ** 21 }] })).toThrow('operation.blocks[0].size');
});
