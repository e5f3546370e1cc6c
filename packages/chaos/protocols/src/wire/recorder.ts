import type { DirectedLink, TapReading, TracedCall, Trap } from '@qflow/core';

/** The most calls in one list of a reading, and the most characters of the ended ones. */
export const MAX_CALLS = 20_000;
const MAX_CHARACTERS = 16 * 1024 * 1024;

/** The state that all tapped connections share: the ended calls, and the trap. */
export class Recorder {
  readonly #ended: TracedCall[] = [];
  #calls = 0;
  #characters = 0;
  #hasGaps = false;
  /** The trap until it catches a call, with the ids of the calls that have matched. */
  #armed: (Trap & { readonly counted: Set<number> }) | undefined;
  #trapped: number | null = null;
  readonly #onTrapped: () => void;

  constructor(onTrapped: () => void) {
    this.#onTrapped = onTrapped;
  }

  take(): Pick<TapReading, 'ended' | 'trapped' | 'hasGaps'> {
    const taken = { ended: this.#ended.splice(0), trapped: this.#trapped, hasGaps: this.#hasGaps };
    this.#characters = 0;
    this.#hasGaps = false;
    return taken;
  }

  arm(trap: Trap): void {
    this.#armed = { counted: new Set(), ...trap };
    this.#trapped = null;
  }

  disarm(): void {
    this.#armed = undefined;
  }

  newCallId(): number {
    return ++this.#calls;
  }

  trapOn({ from, to }: DirectedLink): Trap | undefined {
    return this.#armed?.from.includes(from) && this.#armed.to.includes(to) ? this.#armed : undefined;
  }

  /** Counts a call that matches the trap, and tells whether it is the wanted occurrence. */
  catches(call: TracedCall): boolean {
    if (this.#armed === undefined || this.#armed.counted.add(call.id).size < this.#armed.occurrence) return false;
    if (this.#armed.catchesAll) return true;
    if (this.#armed.action !== 'hold-commit') this.confirm(call);
    this.#armed = undefined;
    return true;
  }

  /** For `hold-commit`, only once the statement has run. */
  confirm({ id }: TracedCall): void {
    this.#trapped = id;
    this.#onTrapped();
  }

  uncount({ id }: TracedCall): void {
    this.#armed?.counted.delete(id);
  }

  record(call: TracedCall): void {
    const { shape, http } = call;
    this.#characters += shape.length + (http ? http.target.length + http.request.length + http.response.length : 0);
    if (this.#ended.length < MAX_CALLS && this.#characters < MAX_CHARACTERS) this.#ended.push(call);
    else this.#hasGaps = true;
  }
}
