import { filled, MISMATCH, type Outcome, type PlannedOperation, unfilled } from '@qflow/core';
import { type Operation, parseFlow, type Result } from '@qflow/engine';

/** What steps take for the time, so that a run is the same each time. */
const startedAtMs = 1_700_000_000_000;

/** An operation that Qflow does not have. */
export class NoSuchOperation extends Error {
  override readonly name = 'NoSuchOperation';
}

/** What a workload's operation is to the ledger. @throws NoSuchOperation, FlowMalformed */
export function operationOf({ f, key, value }: PlannedOperation): Operation {
  if (key === undefined) {
    throw new NoSuchOperation(`"${f}" names no key`);
  }
  switch (f) {
    case 'read':
      return { kind: 'read', key };
    case 'write':
      return { kind: 'write', key, value: content(value) };
    case 'cas': {
      const [expected, wanted] = Array.isArray(value) ? value : [];
      return { kind: 'compare-and-set', key, expected: content(expected), value: content(wanted) };
    }
    case 'create':
      return { kind: 'create-flow', flow: parseFlow(JSON.stringify(value)) };
    case 'start':
      return { kind: 'start-flow', flow: key, version: null, input: value, startedAtMs };
    case 'signal':
      return { kind: 'publish-event', event: key, payload: value };
    default:
      throw new NoSuchOperation(
        `"${f}" is no operation of Qflow: there are read, write, cas, create, start, signal, abort`,
      );
  }
}

/** What a result is to a workload. */
export function outcomeOf(operation: PlannedOperation, result: Result, node: string): Outcome {
  switch (result.kind) {
    case 'value':
      return { type: 'ok', value: result.value && unfilled(result.value), node };
    case 'written':
      return { type: 'ok', value: operation.value, node };
    case 'mismatch':
      return { type: 'fail', error: MISMATCH, node };
    case 'flow-created':
      return { type: 'ok', value: result.version, node };
    case 'execution-started':
      return { type: 'ok', value: result.execution, node };
    case 'execution':
      return { type: 'ok', value: result.status, node };
    case 'event-published':
      return { type: 'ok', value: result.executions, node };
    case 'expired':
      return { type: 'fail', error: 'expired', code: 'expired', node };
    default:
      // Refused, or no result of a register: nothing was changed.
      return { type: 'fail', error: result.kind, node };
  }
}

function content(value: unknown): string | null {
  if (value === null || typeof value === 'string') {
    return value && filled(value);
  }
  throw new NoSuchOperation(`a register holds text or null, not ${JSON.stringify(value)}`);
}
