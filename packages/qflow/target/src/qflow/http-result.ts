import { executionStatuses, type RegisterContent, type Result } from '@qflow/engine';
import type { Json as Output } from '@qflow/ports';

type Json = Readonly<Record<string, unknown>>;

/** What a node answers with status 200, but for the proof. @throws TypeError */
export function resultFromJson(json: Json): Result {
  const { kind } = json;
  switch (kind) {
    case 'written':
      return { kind, version: numberIn(json, 'version') };
    case 'value':
    case 'mismatch':
      return { kind, ...foundIn(json) };
    case 'values':
      return { kind, registers: listIn(json, 'registers').map((found) => foundIn(found as Json)) };
    case 'committed':
      return { kind, versions: listIn(json, 'versions').map((version) => numberIn({ version }, 'version')) };
    case 'conflict':
      return { kind, key: textIn(json, 'key'), read: numberIn(json, 'read'), version: numberIn(json, 'version') };
    case 'lock-held':
      return { kind, token: numberIn(json, 'token'), renewals: numberIn(json, 'renewals') };
    case 'lock-taken': {
      const [token, renewals] = [numberIn(json, 'token'), numberIn(json, 'renewals')];
      return { kind, holder: textIn(json, 'holder'), token, renewals, leaseMs: numberIn(json, 'leaseMs') };
    }
    case 'lock-released':
      return { kind };
    case 'stale-token':
      return { kind, newest: numberIn(json, 'newest') };
    case 'pinned':
      return { kind, cid: textIn(json, 'cid'), blocks: numberIn(json, 'blocks'), bytes: numberIn(json, 'bytes') };
    case 'approved':
      return { kind, approvals: numberIn(json, 'approvals'), needed: numberIn(json, 'needed') };
    case 'unpinned':
      return { kind, cid: textIn(json, 'cid') };
    case 'flow-created': {
      const [flow, version] = [textIn(json, 'flow'), textIn(json, 'version')];
      return { kind, flow, version, definition: digestIn(json, 'definition') };
    }
    case 'execution-started':
      return { kind, execution: textIn(json, 'execution'), checkpoint: digestIn(json, 'checkpoint') };
    case 'event-published':
      return { kind, executions: numberIn(json, 'executions') };
    case 'execution': {
      const [execution, checkpoint] = [textIn(json, 'execution'), digestIn(json, 'checkpoint')];
      const status = executionStatuses.find((one) => one === json.status);
      if (status === undefined || json.output === undefined) {
        throw new TypeError('an execution lacks its status or its output');
      }
      return { kind, execution, status, leg: numberIn(json, 'leg'), checkpoint, output: json.output as Output };
    }
    default:
      throw new TypeError(`"${kind}" is no kind of result`);
  }
}

function foundIn(json: Json): RegisterContent {
  const { value } = json;
  if (value === null || typeof value === 'string') {
    return { value, version: numberIn(json, 'version') };
  }
  throw new TypeError('value is neither text nor null');
}

function listIn(json: Json, field: string): readonly unknown[] {
  const { [field]: value } = json;
  if (!Array.isArray(value)) {
    throw new TypeError(`${field} is no list`);
  }
  return value;
}

function numberIn(json: Json, field: string): number {
  const { [field]: value } = json;
  if (!Number.isSafeInteger(value)) {
    throw new TypeError(`${field} is no whole number`);
  }
  return value as number;
}

function textIn(json: Json, field: string): string {
  const { [field]: value } = json;
  if (typeof value !== 'string') {
    throw new TypeError(`${field} is no text`);
  }
  return value;
}

function digestIn(json: Json, field: string): Uint8Array {
  const text = textIn(json, field);
  if (!/^[0-9a-f]{64}$/.test(text)) {
    throw new TypeError(`${field} is no digest in hex`);
  }
  return Uint8Array.from(Buffer.from(text, 'hex'));
}
