import { bounded, messageOf } from './bounded.ts';
import type { RunClock } from './cluster.ts';
import type { CommandHost } from './commands.ts';
import type { Journal } from './journal.ts';
import type { ResidueFinding } from './residue.ts';
import { type Lifted, parsedUndo, type Undo } from './undo.ts';

/** What must be undone, last in, first out. Every entry is in the journal, synced, before its harm is done. */
export interface Healing {
  /** Resolves once the entry is durable. @throws HealingClosed when the run is healed for good, so that no harm follows. */
  register(undo: Undo): Promise<void>;

  /** Undoes everything registered here and in its scopes, verifies it, writes it down. Never throws: failures are residue. */
  now(): Promise<void>;

  /** A part of this healing that can be healed alone. The whole still heals it, in the order of registration. */
  scope(): Healing;
}

/** Harm was about to be done after the run's last healing had begun. */
export class HealingClosed extends Error {
  override readonly name = 'HealingClosed';
}

export interface HealingOptions {
  readonly journal: Journal;
  readonly clock: RunClock;
  /**
   * Undoes one thing and verifies it; throws what prevents it. Idempotent. Calls `lifted` where the harm is gone before
   * all is as it was: a node that runs again, and is not ready yet.
   */
  undo(undo: Undo, lifted: Lifted): Promise<void>;
  /** Journals and runs the undos of kind `command`. Absent: they are refused. */
  readonly commands?: Pick<CommandHost, 'register' | 'undo'>;
  /** How long one undo may take before it counts as failed. Default 20 seconds. */
  readonly undoWithinMs?: number;
  /** Further time for an undo that starts a node. */
  readonly startsWithinMs?: number;
  /** The greatest duration of harm whose scope names none, in milliseconds. Default one hour. */
  readonly notAfterMs?: number;
}

interface Entry {
  readonly id: number;
  readonly undo: Undo;
  /** Which injection it belongs to. */
  readonly scope: object;
  state: 'registered' | 'undone' | 'failed';
  /** When the harm was gone, on the run's clock in nanoseconds; null while nobody knows. */
  liftedAtNs: number | null;
}

/** The healing of one run, the root of all scopes. Two who ask at once are served one after the other. */
export class RunHealing implements Healing {
  readonly #options: HealingOptions;
  readonly #entries: Entry[] = [];
  /** Those of no scope. */
  readonly #own: Entry[] = [];
  readonly #residue = new Map<number, ResidueFinding & { readonly thrown: unknown }>();
  #registered = 0;
  #closed = false;
  #queue: Promise<void> = Promise.resolve();

  constructor(options: HealingOptions) {
    this.#options = options;
  }

  async register(undo: Undo): Promise<void> {
    await this.#register(undo, this.#own, this.#notAfterMs);
  }

  now(): Promise<void> {
    return this.#heal(this.#entries);
  }

  /** @param notAfterMs the greatest duration of the harm that is registered here, past which the watchdog undoes it */
  scope(notAfterMs = this.#notAfterMs): HealingScope {
    const own: Entry[] = [];
    return {
      register: (undo) => this.#register(undo, own, notAfterMs),
      now: () => this.#heal(own),
      scope: () => this.scope(notAfterMs),
      again: async () => {
        for (const entry of own) entry.state = 'registered';
        await this.#heal(own);
      },
      failures: () => own.flatMap((entry) => this.#residue.get(entry.id)?.what ?? []),
    };
  }

  get hasCommands(): boolean {
    return this.#entries.some(({ undo }) => undo.undo === 'command');
  }

  /** Undoes only the faults that the end of the cluster would leave in effect. Resolves with the failures. */
  async undoCommands(): Promise<readonly ResidueFinding[]> {
    await this.#heal(this.#entries.filter(({ undo }) => undo.undo === 'command'));
    return this.residue().filter(({ kind }) => kind === 'command');
  }

  /** From now on nothing can be registered, so no harm can begin. */
  close(): void {
    this.#closed = true;
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  /** When the last harm was gone, on the run's clock in nanoseconds; null when there was none, or some is still there. */
  liftedAtNs(): number | null {
    const lifted = this.#entries.map(({ liftedAtNs }) => liftedAtNs);
    return lifted.some((atNs) => atNs === null) ? null : lifted.reduce((last, atNs) => Math.max(last!, atNs!), null);
  }

  /** What could not be undone, or not be written down. `counts` gets the exception and the kind of each undo. */
  residue(counts: (thrown: unknown, kind: string) => boolean = () => true): readonly ResidueFinding[] {
    return [...this.#residue.values()].flatMap(({ thrown, ...finding }) =>
      counts(thrown, finding.kind) ? finding : [],
    );
  }

  get #notAfterMs(): number {
    return this.#options.notAfterMs ?? 3_600_000;
  }

  async #register(wanted: Undo, scope: Entry[], notAfterMs: number): Promise<void> {
    if (this.#closed) throw new HealingClosed(`${wanted.undo} comes too late: the run is being healed for good`);
    // What cannot be read from the journal could not be undone by anyone else, so its harm is not done.
    const undo = parsedUndo(wanted);
    const { journal, commands } = this.#options;
    if (undo.undo === 'command' && commands === undefined) throw new Error('the place of this run cannot run commands');
    this.#registered += 1;
    const entry: Entry = { id: this.#registered, undo, scope, state: 'registered', liftedAtNs: null };
    // On the stack before it is durable: a healing that begins meanwhile finds it, and an undo without harm does nothing.
    this.#entries.push(entry);
    scope.push(entry);
    if (undo.undo === 'command') await commands!.register(undo, notAfterMs);
    else await journal.write({ entry: 'registered', id: entry.id, undo, notAfterMs });
    if (this.#closed) throw new HealingClosed(`${undo.undo} comes too late: the run is being healed for good`);
  }

  #heal(entries: readonly Entry[]): Promise<void> {
    const healed = this.#queue.then(async () => {
      const beganNs = this.#options.clock.nowNs();
      const left = entries.filter(({ state }) => state !== 'undone').reverse();
      await Promise.all(
        strands(left).map(async (strand) => {
          for (const batch of batches(strand)) await Promise.all(batch.map((entry) => this.#undo(entry, beganNs)));
        }),
      );
    });
    this.#queue = healed;
    return healed;
  }

  async #undo(entry: Entry, beganNs: number): Promise<void> {
    const { clock, journal, commands, undo, undoWithinMs = 20_000, startsWithinMs = 0 } = this.#options;
    const withinMs = undoWithinMs + (entry.undo.undo === 'processes.start' ? startsWithinMs : 0);
    try {
      let liftedAtNs: number | null = null;
      const lifted: Lifted = (when) => {
        liftedAtNs ??= when === 'before' ? beganNs : clock.nowNs();
      };
      if (entry.undo.undo === 'command') await commands!.undo(entry.undo);
      else await bounded(clock, withinMs, entry.undo.undo, () => undo(entry.undo, lifted));
      lifted();
      entry.liftedAtNs = liftedAtNs;
      entry.state = 'undone';
      this.#residue.delete(entry.id);
    } catch (thrown) {
      entry.state = 'failed';
      this.#report(entry, messageOf(thrown), thrown);
    }
    if (entry.undo.undo === 'command') return;
    try {
      await journal.write(
        entry.state === 'undone'
          ? { entry: 'undone', id: entry.id }
          : { entry: 'failed', id: entry.id, reason: this.#residue.get(entry.id)?.what ?? '' },
      );
    } catch (thrown) {
      // The undo stays in the journal as unfinished, so a later recovery repeats it, which harms nothing.
      this.#report(entry, `the journal could not be written: ${messageOf(thrown)}`, thrown);
    }
  }

  #report(entry: Entry, reason: string, thrown: unknown): void {
    const action = entry.undo.undo === 'command' ? `removing ${kindOf(entry.undo)} from` : `${entry.undo.undo} of`;
    this.#residue.set(entry.id, {
      kind: entry.undo.undo,
      what: `${action} ${ownerOf(entry.undo)} failed: ${reason}`,
      remedy: 'run "qflow-chaos recover"',
      thrown,
    });
  }
}

/**
 * What can be undone side by side: different injections that have no owner in common. Within one, the last comes first,
 * as across those that touch the same node.
 */
function strands(entries: readonly Entry[]): readonly (readonly Entry[])[] {
  const found: { readonly owners: Set<string>; readonly scopes: Set<object>; readonly entries: Entry[] }[] = [];
  for (const entry of entries) {
    const owner = ownerOf(entry.undo);
    const joined = found.filter(({ owners, scopes }) => owners.has(owner) || scopes.has(entry.scope));
    const [first, ...others] = joined;
    const strand = first ?? { owners: new Set<string>(), scopes: new Set<object>(), entries: [] };
    if (first === undefined) found.push(strand);
    for (const other of others) {
      for (const one of other.owners) strand.owners.add(one);
      for (const one of other.scopes) strand.scopes.add(one);
      strand.entries.push(...other.entries);
      found.splice(found.indexOf(other), 1);
    }
    strand.owners.add(owner);
    strand.scopes.add(entry.scope);
    strand.entries.push(entry);
  }
  // As they came, also where two strands became one.
  const place = new Map(entries.map((entry, index) => [entry, index]));
  return found.map(({ entries: own }) => [...own].sort((one, other) => place.get(one)! - place.get(other)!));
}

/** Neighbours that undo the same thing to different nodes do not depend on each other, and are undone side by side. */
function batches(entries: readonly Entry[]): readonly (readonly Entry[])[] {
  const found: Entry[][] = [];
  for (const entry of entries) {
    const batch = found[found.length - 1];
    const fits =
      batch !== undefined &&
      kindOf(batch[0]!.undo) === kindOf(entry.undo) &&
      batch.every(({ undo }) => ownerOf(undo) !== ownerOf(entry.undo));
    if (fits) batch.push(entry);
    else found.push([entry]);
  }
  return found;
}

const kindOf = (undo: Undo): string => {
  if (undo.undo === 'command') return undo.fault ?? 'a fault';
  return (undo.undo === 'lift' ? undo.harm : undefined) ?? undo.undo;
};

const ownerOf = (undo: Undo): string => {
  if (undo.undo === 'lift') return undo.on;
  if (undo.undo === 'command') return undo.on ?? 'the system';
  return 'node' in undo ? undo.node : `process ${undo.process.pid}`;
};

/** The healing of one injection. */
export interface HealingScope extends Healing {
  /** Undoes everything of this scope once more: for harm that was done while the run was already being healed. */
  again(): Promise<void>;
  /** What of this scope could not be undone, in words. */
  failures(): readonly string[];
}
