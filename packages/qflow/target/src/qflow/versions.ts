import type { Outcome, PlannedOperation } from '@qflow/core';
import type { Operation, Result } from '@qflow/engine';

interface Change {
  readonly value: string | null;
  readonly expected: string | null;
  readonly version: number;
}

/** What is asked of a register together with its version, as the ledger has it; null for any other operation. */
export function versionedOperationOf({ f, key = '', value: asked }: PlannedOperation): Operation | null {
  const { value, expected, version } = (asked ?? {}) as unknown as Change;
  switch (f) {
    case 'look':
      return { kind: 'read', key };
    case 'put':
      return { kind: 'write', key, value };
    case 'put-if-value':
      return { kind: 'compare-and-set', key, expected, value };
    case 'put-if-version':
      return { kind: 'transaction', reads: [{ key, version }], changes: [{ kind: 'write', key, value }] };
    default:
      return null;
  }
}

/** A refusal is an answer too: it tells what is there. */
export function versionedOutcomeOf(result: Result, node: string): Outcome {
  switch (result.kind) {
    case 'value':
    case 'mismatch':
      return { type: 'ok', value: { value: result.value, version: result.version }, node };
    case 'written':
      return { type: 'ok', value: { written: result.version }, node };
    case 'committed':
      return { type: 'ok', value: { written: result.versions[0] ?? null }, node };
    case 'conflict':
      return { type: 'ok', value: { conflict: result.version }, node };
    default:
      return { type: 'fail', error: result.kind, node };
  }
}
