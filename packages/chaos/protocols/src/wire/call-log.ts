import { createHash } from 'node:crypto';
import type { Call, CallProtocol } from '@qflow/core';

export type LoggedCall = { -readonly [Key in keyof Call]: Call[Key] };

const MAX_CALLS = 20_000;
export const machineNs = (): number => Number(process.hrtime.bigint());

/** The calls over one link, on the machine's monotonic clock. Requests leave this process as serial numbers alone. */
export class CallLog {
  readonly calls: LoggedCall[] = [];
  readonly totals = {
    sentBytes: 0,
    receivedBytes: 0,
    protocol: null as CallProtocol | null,
    hitBy: [] as string[],
    fullAtNs: null as number | null,
  };
  /** The rules that have hit a write. */
  readonly hitWrite = new WeakSet<object>();
  readonly #serials = new Map<string, number>();

  begin(isSetup: boolean): LoggedCall {
    const call: LoggedCall = { startNs: machineNs(), endNs: null, outcome: 'open', isSetup, kind: 0, request: 0 };
    if (this.calls.length < MAX_CALLS) this.calls.push(call);
    else this.totals.fullAtNs ??= call.startNs;
    return call;
  }

  /** The protocol stays, since only the first bytes of a connection tell it. */
  clear(): void {
    this.calls.length = 0;
    this.#serials.clear();
    Object.assign(this.totals, { sentBytes: 0, receivedBytes: 0, hitBy: [], fullAtNs: null });
  }

  identify(call: LoggedCall, kind: string, request: string): void {
    if (this.totals.fullAtNs !== null) return;
    // Words with digits are mostly ids.
    call.kind = this.#serial(kind.replace(/(?<![\w-])[a-z_-]*\d[\w-]*/gi, ''));
    call.request = this.#serial(`${kind}\n${request}`);
  }

  /** The first outcome stands: a response that comes after the caller has left changes nothing. */
  end(call: LoggedCall, outcome: Call['outcome']): void {
    if (call.outcome === 'open') Object.assign(call, { outcome, endNs: machineNs() });
  }

  #serial(text: string): number {
    // A digest bounds the memory of a long text, and takes longer than the rest of a short call.
    const digest = text.length <= 256 ? text : createHash('sha256').update(text, 'latin1').digest('base64');
    if (!this.#serials.has(digest)) this.#serials.set(digest, this.#serials.size + 1);
    return this.#serials.get(digest)!;
  }
}
