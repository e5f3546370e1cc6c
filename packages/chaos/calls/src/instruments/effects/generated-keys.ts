import { groupsOf } from '@qflow/core';
import { type Fact, nameOfFact, STEP } from './facts.ts';
import type { Fields } from './fields.ts';

const key = new RegExp(`[^.[\\]${STEP}]+`, 'g');

/** Learns the objects whose keys are generated, such as rights by the id of a new user. No mask of one path would fit the next run. */
export class GeneratedKeys {
  /** The keys that stay in each such object, by the name of its fact and its path. */
  readonly #steady = new Map<string, ReadonlySet<string>>();

  /** Tells whether it has found a new object: one in which each run has a key of its own. */
  learn(runs: readonly (readonly Fact[])[]): boolean {
    if (runs.length < 2) return false;
    const { size } = this.#steady;
    const uses = runs.flatMap((facts, run) =>
      facts.flatMap((fact) =>
        [...this.hide(fact).fields.keys()].flatMap((path) =>
          Array.from(path.matchAll(key), ({ 0: name, index }) => ({
            run,
            name,
            object: objectOf(fact, path.slice(0, index)),
          })),
        ),
      ),
    );
    const runsOf = (some: typeof uses): number => new Set(some.map(({ run }) => run)).size;
    for (const own of groupsOf(uses, ({ object }) => object)) {
      const byName = groupsOf(own, ({ name }) => name);
      if (runsOf(byName.filter((one) => runsOf(one) === 1).flat()) < runs.length) continue;
      this.#steady.set(own[0].object, new Set(byName.flatMap((one) => (runsOf(one) > 1 ? one[0].name : []))));
    }
    return this.#steady.size > size;
  }

  /** The fact with `*` for each generated key. The values below these keys still count. */
  readonly hide = (fact: Fact): Fact => {
    if (this.#steady.size === 0) return fact;
    const { fields, before } = fact;
    return { ...fact, fields: this.#hidden(fact, fields), ...(before && { before: this.#hidden(fact, before) }) };
  };

  #hidden(fact: Fact, fields: Fields): Fields {
    const hidden = new Map<string, readonly string[]>();
    for (const [path, values] of fields) {
      let start = '';
      let end = 0;
      for (const { 0: name, index } of path.matchAll(key)) {
        start += path.slice(end, index);
        start += this.#steady.get(objectOf(fact, start))?.has(name) === false ? '*' : name;
        end = index + name.length;
      }
      const whole = start + path.slice(end);
      hidden.set(whole, [...(hidden.get(whole) ?? []), ...values].sort());
    }
    return hidden;
  }
}

const objectOf = (fact: Fact, path: string): string => `${nameOfFact(fact)}\0${path}`;
