import { CoverageLog } from '@qflow/adapters';
import type { Changes } from '../changes/changes.ts';
import { Impact, type Occasion } from '../changes/impact.ts';
import { stacksFileOf } from '../code/stacks-file.ts';
import { getOrInsert } from '../get-or-insert.ts';
import { isOfApplication } from '../rewind/stores.ts';
import type { Instruments } from './instruments.ts';

export const AFFECTED_EVENT = 'affected-endpoints';
const MOST_NAMED = 10;

export interface Affected {
  readonly names: readonly string[];
  /** All tests have run and passed. */
  readonly isWhole: boolean;
}

/** Follows the changed functions that run in one experiment. `--since` selects by them, and `--for` tests their endpoints first. */
export class Since {
  readonly #instruments: Instruments;
  readonly #ref: string;
  /** The files whose functions the adapters report. Undefined where that would change nothing. */
  readonly watched: { readonly root: string; readonly files: readonly string[] } | undefined;
  readonly #impact: Impact;
  /** By the stacks file of each deployment. */
  readonly #logs = new Map<string, CoverageLog>();
  #hasToldAll: boolean;

  /** @param selects otherwise the changes only decide on an order, and the user hears nothing of them */
  constructor(instruments: Instruments, changes: Changes, selects = true) {
    this.#instruments = instruments;
    this.#ref = changes.ref;
    this.#impact = new Impact(changes);
    const isTelling = selects ? changes.whyAll === undefined : changes.sources.size > 0;
    this.watched = isTelling ? { root: changes.root, files: [...changes.sources.keys()] } : undefined;
    this.#hasToldAll = !selects;
    this.#tellAll();
  }

  readonly selects = (endpoint: string): boolean => this.#impact.has(endpoint);

  readonly runsChange = (endpoint: string): boolean => this.#impact.runsChange(endpoint);

  get selectsAll(): boolean {
    return this.#impact.whyAll !== undefined;
  }

  get log(): CoverageLog {
    const file = stacksFileOf(this.#instruments.run.cluster)!;
    return getOrInsert(this.#logs, file, () => new CoverageLog(file));
  }

  /** @param lines by default, those since the last reading */
  note(occasion: Occasion, lines = this.log.take()): void {
    this.#impact.add(lines, occasion);
    this.#tellAll();
  }

  /** After the last request. @param writes the endpoints with a path */
  conclude(writes: readonly string[]): void {
    const { application, log } = this.#instruments;
    const { services } = application;
    const own = application.hosting.tests
      ? services.slice(0, 1)
      : services.filter((one) => isOfApplication(one) && one.calls?.length);
    this.#impact.conclude(
      own.map(({ name }) => name),
      writes,
    );
    this.#tellAll();
    if (!this.selectsAll) for (const { what, why } of this.#impact.unreached) log.leaveOut(what, why);
  }

  /** @param selected also those of other shards */
  report(selected: readonly string[], isWhole: boolean): void {
    const { run, log } = this.#instruments;
    const names = [...new Set(selected)];
    if (this.selectsAll) return;
    const more = names.length > MOST_NAMED ? ` and ${names.length - MOST_NAMED} more` : '';
    run.tell?.(
      `The changes since ${this.#ref} select ${names.slice(0, MOST_NAMED).join(', ') || 'no endpoint'}${more}.`,
    );
    log.record(AFFECTED_EVENT, { names, isWhole } satisfies Affected);
  }

  #tellAll(): void {
    if (!this.selectsAll || this.#hasToldAll) return;
    this.#hasToldAll = true;
    this.#instruments.run.tell?.(`The changes since ${this.#ref} select every endpoint: ${this.#impact.whyAll}.`);
  }
}
