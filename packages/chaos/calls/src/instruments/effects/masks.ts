import { groupsOf } from '@qflow/core';
import { type Fact, nameOfFact, STATUS, STEP } from './facts.ts';
import { labelsIn } from './fields.ts';
import { spelt } from './generated.ts';
import { GeneratedKeys } from './generated-keys.ts';
import { isListed } from './names.ts';

/** A fact without the parts that vary. Two runs have had the same effect if their lines have the same texts. */
export interface Line {
  readonly fact: Fact;
  readonly name: string;
  readonly fields: ReadonlyMap<string, string>;
  readonly text: string;
  /** Its row is an entry of a change log. */
  readonly isLogged?: boolean;
  /** The paths of its fields that are stamps. */
  readonly stamps?: readonly string[];
  /** Its row is a login session. */
  readonly isSession?: boolean;
  /** The paths of its fields that count every request. */
  readonly counts?: readonly string[];
}

type Values = readonly string[];

const each =
  (hide: (value: string) => string) =>
  (values: Values): Values =>
    values.map(hide);
const withoutDigits = (text: string): string =>
  text.replace(/‹[^›]*›|-?\d+(\.\d+)?/g, (part) => (part.startsWith('‹') ? part : '#'));

/** Each level hides more of a field. A field gets the lowest level at which the fault-free runs agree. */
const levels: readonly { readonly hides: string; apply(values: Values): Values }[] = [
  { hides: 'nothing', apply: each((value) => spelt(value, 'exact')) },
  { hides: 'exact ids and times', apply: each((value) => spelt(value, 'renamed')) },
  { hides: 'ids and times', apply: each((value) => spelt(value, 'erased')) },
  { hides: 'digits', apply: each((value) => withoutDigits(spelt(value, 'erased'))) },
  {
    hides: 'generated text',
    apply: each((value) => (value === 'null' ? value : labelsIn(value).toSorted().join(' ') || '*')),
  },
  { hides: 'all but the values sent', apply: (values) => values.flatMap(labelsIn) },
  { hides: 'everything', apply: () => [] },
];
const HIDDEN = levels.length - 1;

/** One field that varies between fault-free runs. */
export interface Mask {
  readonly like: Fact;
  readonly path: string;
  readonly level: number;
  readonly hides: string;
}

const isRow = ({ kind }: Fact): boolean => kind === 'added' || kind === 'removed';
const idOf = ({ kind, store, subject }: Fact, path: string): string =>
  `${kind === 'shared'} ${store?.service} ${subject} ${path}`;
const masked = (level: number, values: readonly string[] = []): string =>
  levels[level]!.apply(values).toSorted().join(', ');

/**
 * Learns which fields and tables vary between fault-free runs, so that a comparison hides those and nothing else.
 *
 * Three runs of one request insert an order with `total` 60, 60, 60 and `number` "A-17", "A-18", "A-19". The total needs no mask. The
 * number gets the lowest of the `levels` at which the runs agree, here "digits", and is compared as "A#". Only runs without a fault
 * teach masks, so a case cannot hide its own damage.
 */
export class Masks {
  /** Grows with each new mask. */
  version = 0;
  readonly #ignored: readonly string[];
  #unsteadyFields: RegExp | undefined;
  readonly #keys = new GeneratedKeys();
  readonly #levels = new Map<string, Mask>();
  readonly #unsteady = new Map<string, Fact>();

  /** @param ignored the description's `ignore` */
  constructor(ignored: readonly string[] = []) {
    this.#ignored = ignored;
  }

  /** One fact of each table whose number of rows varies, and that is therefore not compared. */
  get unsteady(): readonly Fact[] {
    return [...this.#unsteady.values()];
  }

  /** A number whose step is compared has lost nothing. */
  get fields(): readonly Mask[] {
    return [...this.#levels.values()].filter(
      ({ like, path }) => like.kind !== 'shared' && !path.endsWith(STEP) && !this.#textOf(like, path).startsWith(STEP),
    );
  }

  /** The columns of changed rows whose mask may hide a lost update: all of the value, or the step of a number. */
  get blindSpots(): readonly Mask[] {
    const isNumber = ({ like, path }: Mask): boolean => /^-?[\d.]+$/.test(like.fields.get(path)?.join() ?? '');
    return this.fields.filter(
      (mask) =>
        mask.like.kind === 'changed' &&
        !isListed(this.#ignored, mask.like, mask.path) &&
        (mask.level >= HIDDEN - 1 || (isNumber(mask) && mask.like.fields.has(mask.path + STEP))),
    );
  }

  /** @param samples the facts of runs that sent the same requests */
  learn(samples: readonly (readonly Fact[])[]): void {
    while (this.#keys.learn(samples)) this.version += 1;
    const runs = samples.map((facts) => facts.map(this.#keys.hide));
    for (const facts of groupsOf(runs.flat(), nameOfFact)) {
      const sample = facts[0];
      const own = new Set(facts);
      const byRun = runs
        .map((run) => run.filter((fact) => own.has(fact)))
        .filter(({ length }) => length > 0 || sample.kind !== 'read');
      if (isRow(sample) && new Set(byRun.map(({ length }) => length)).size > 1) {
        this.hideRows(sample);
        continue;
      }
      for (const path of new Set(facts.flatMap(({ fields }) => [...fields.keys()]))) {
        const textOf = (level: number, run: readonly Fact[]): string =>
          run
            .map(({ fields }) => masked(level, fields.get(path)))
            .filter((text) => text !== '')
            .sort()
            .join('\0');
        const level = levels.findIndex((_, one) => new Set(byRun.map((run) => textOf(one, run))).size === 1);
        if (level <= this.#levelOf(sample, path)) continue;
        this.#levels.set(idOf(sample, path), { like: sample, path, level, hides: levels[level]!.hides });
        this.version += 1;
      }
    }
  }

  hideFields(paths: RegExp): void {
    this.#unsteadyFields = paths;
  }

  hideRows(like: Fact): void {
    if (!this.#unsteady.has(nameOfFact(like))) this.version += 1;
    this.#unsteady.set(nameOfFact(like), like);
  }

  linesOf(facts: readonly Fact[]): readonly Line[] {
    return facts.map(this.#keys.hide).flatMap((fact) => {
      const name = nameOfFact(fact);
      const rows = fact.kind === 'shared' ? nameOfFact({ ...fact, kind: 'added' }) : name;
      if (this.#unsteady.has(rows) || fact.isOfQueueLibrary || isListed(this.#ignored, fact)) return [];
      const fields = [...fact.fields.keys()]
        .filter((path) => !path.endsWith(STEP))
        .map((path) => [path, this.#textOf(fact, path)] as const)
        .filter(([, text]) => text !== '');
      if (fields.length === 0 && !isRow(fact)) return [];
      return {
        fact,
        name,
        fields: new Map(fields),
        text: JSON.stringify([name, fact.owner, fact.row, fields.toSorted()]),
      };
    });
  }

  /** A counter is compared by its step, since its value also holds the work of earlier cases. */
  #textOf(fact: Fact, path: string): string {
    if (isListed(this.#ignored, fact, path) || this.#unsteadyFields?.test(path)) return '';
    const [step] = fact.fields.get(path + STEP) ?? [];
    if (step !== undefined && this.#levelOf(fact, path + STEP) === 0) return STEP + step;
    const level = this.#levelOf(fact, path);
    return masked(path === STATUS && level > 0 ? HIDDEN : level, fact.fields.get(path));
  }

  #levelOf(fact: Fact, path: string): number {
    return this.#levels.get(idOf(fact, path))?.level ?? 0;
  }
}
