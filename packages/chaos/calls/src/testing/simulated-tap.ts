import type { CallTap, DisconnectOptions, TapReading, TracedCall, Trap } from '@qflow/core';
import type { VirtualTime } from './virtual-time.ts';

export type Sent = Pick<TracedCall, 'to' | 'protocol' | 'connection' | 'shape' | 'kind'> & Partial<TracedCall>;

/** The dependency's side of one call. */
export interface Work {
  run(): Promise<Partial<TracedCall>>;
  /** The implicit commit of a single statement. */
  commit(): void;
  /** Its connection has broken. */
  reset(): void;
}

/** The proxies of a simulated application. */
export class SimulatedTap implements CallTap {
  readonly #time: VirtualTime;
  readonly #ended: TracedCall[] = [];
  readonly #open = new Set<TracedCall>();
  readonly #lastCalls = new Map<number, TracedCall>();
  #trap: Trap | undefined;
  #matches = 0;
  #trapped: number | null = null;
  readonly #held: ((response: 'deliver' | 'lose') => void)[] = [];
  readonly #parked = new Map<number | null, ((response: 'deliver') => void) | undefined>();
  #ids = 0;
  #down: DisconnectOptions | undefined;
  #refused = 0;

  constructor(time: VirtualTime) {
    this.#time = time;
  }

  async read(): Promise<TapReading> {
    const inTransaction = [...this.#lastCalls.values()].filter(({ isInTransaction }) => isInTransaction);
    const [ended, open] = [this.#ended.splice(0), [...this.#open].filter(({ id }) => !this.#parked.has(id))];
    return {
      ended,
      open,
      inTransaction,
      trapped: this.#trapped,
      isQueuedBehind: false,
      hasGaps: false,
      refused: this.#refused,
    };
  }

  async set(trap: Trap): Promise<void> {
    void this.release('deliver');
    [this.#trap, this.#matches, this.#trapped] = [trap, 0, null];
  }

  async release(response: 'deliver' | 'lose'): Promise<void> {
    for (const resume of this.#held.splice(0)) resume(response);
    this.#trap = undefined;
  }

  async park(isParked: boolean): Promise<void> {
    if (isParked) {
      this.#parked.set(this.#trapped, this.#held.pop());
    } else {
      for (const resume of this.#parked.values()) resume?.('deliver');
      this.#parked.clear();
    }
  }

  async disconnect(_: readonly string[], options?: DisconnectOptions): Promise<void> {
    [this.#down, this.#refused] = [options, 0];
  }

  forget(connection: number): void {
    this.#lastCalls.delete(connection);
  }

  /** @throws where a trap fails the call */
  async pass(sent: Sent, work: Work): Promise<void> {
    await this.#time.sleep(1);
    if (this.#down?.to?.includes(sent.to)) {
      this.#refused += 1;
      work.reset();
      throw new Error(this.#down.refusesLogins ? 'starting up' : 'connection reset');
    }
    const isInTransaction = this.#lastCalls.get(sent.connection)?.isInTransaction ?? false;
    const flags = { isBlocking: false, isEmpty: false, isDurable: false, isInTransaction };
    const times = { startNs: this.#time.nowNs(), endNs: null };
    const call: TracedCall = {
      id: ++this.#ids,
      from: 'server',
      outcome: 'open',
      touches: [],
      writes: [],
      ...flags,
      ...times,
      ...sent,
    };
    const end = (result: Partial<TracedCall>): void => {
      this.#open.delete(call);
      this.#ended.push({ ...call, endNs: this.#time.nowNs(), ...result });
      this.#lastCalls.set(call.connection, this.#ended.at(-1)!);
    };
    const broken = (): Error => {
      if (this.#open.has(call)) end({ outcome: 'broken' });
      work.reset();
      return new Error('connection reset');
    };
    const hold = async (action: Trap['action']): Promise<void> => {
      if (!this.#catches(call, action)) return;
      if ((await new Promise((resume) => this.#held.push(resume))) === 'lose') throw broken();
    };
    this.#open.add(call);
    await hold('hold-request');
    await hold('drop');
    if (this.#catches(call, 'cut')) throw broken();
    if (this.#catches(call, 'error')) {
      end({ outcome: 'error' });
      throw new Error('try again');
    }
    const result = await work.run();
    await hold('hold-commit');
    work.commit();
    end({ outcome: 'ok', ...result });
    if (!(result.isEmpty && this.#trap?.skipsEmpty)) await hold('hold');
  }

  #catches({ id, shape }: TracedCall, action: Trap['action']): boolean {
    const trap = this.#trap;
    if (trap?.action !== action || trap.shape !== shape) return false;
    if (trap.catchesAll) return ++this.#matches >= trap.occurrence;
    if (++this.#matches !== trap.occurrence) return false;
    this.#trapped = id;
    return true;
  }
}
