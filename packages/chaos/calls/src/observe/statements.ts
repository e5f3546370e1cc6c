import type { TracedCall } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import { digestOf } from '../cases/case-id.ts';
import type { Statements } from '../model/observation.ts';

/** One call without its arguments. Equal ones are one object, since a suite makes millions. */
export interface Statement {
  readonly shape: string;
  readonly touches: readonly string[];
  /** Absent for a read, and for a write that has found no row. */
  readonly verb?: 'adds' | 'changes' | 'removes';
  readonly writes: readonly string[];
}

/** Tests make databases and schemas with random names. */
const unqualified = (table: string): string => table.replace(/^.*\./, '');

const sortedSet = (texts: readonly string[]): readonly string[] => [...new Set(texts)].sort();

function verbOf({ kind, shape, protocol, outcome, isEmpty, isDurable, mayWrite }: TracedCall): Statement['verb'] {
  if (traitsOf(protocol).effect === 'sends') return isDurable ? 'adds' : undefined;
  if (outcome !== 'ok' || !(mayWrite || (kind === 'write' && !isEmpty))) return undefined;
  if (/^(create|alter|drop|truncate)\b/.test(shape)) return undefined;
  if (/^insert\b/.test(shape) && !/ on (conflict|duplicate)\b/.test(shape)) return 'adds';
  return /^del/i.test(shape) ? 'removes' : 'changes';
}

/** Keeps each distinct statement, and each distinct set of them, once. */
export class StatementTable {
  readonly #statements = new Map<string, Statement>();
  readonly #sets = new Map<string, Statements>();

  /** Undefined for a call that neither reads nor changes data. */
  of(call: TracedCall): Statement | undefined {
    const { kind, shape, touches, writes, protocol, to } = call;
    if (kind !== 'read' && kind !== 'write') return undefined;
    const verb = verbOf(call);
    const key = `${verb} ${shape}`;
    if (!this.#statements.has(key)) {
      const tables = (names: readonly string[]) =>
        traitsOf(protocol).hasTransactions ? names.map(unqualified) : names;
      // A stored function names no table.
      const written = writes.length > 0 ? tables(writes) : [to];
      this.#statements.set(key, { shape, touches: tables(touches), writes: written, ...(verb && { verb }) });
    }
    return this.#statements.get(key);
  }

  setOf(all: readonly Statement[]): Statements {
    const digest = (some: readonly Statement[]): string =>
      digestOf(sortedSet(some.map(({ verb, shape }) => `${verb} ${shape}`)).join('\n'));
    const key = digest(all);
    if (this.#sets.has(key)) return this.#sets.get(key)!;
    const tablesOf = (...verbs: readonly Statement['verb'][]) =>
      sortedSet(all.flatMap(({ verb, writes }) => (verbs.includes(verb) ? writes : [])));
    const summary = (['adds', 'removes', 'changes'] as const)
      .flatMap((verb) => (tablesOf(verb).length === 0 ? [] : `${verb} ${tablesOf(verb).join(', ')}`))
      .join('; ');
    this.#sets.set(key, {
      digest: key,
      digestOfWrites: digest(all.filter(({ verb }) => verb !== undefined)),
      summary,
      touches: sortedSet(all.flatMap(({ touches }) => touches)),
      adds: tablesOf('adds'),
      changes: tablesOf('changes', 'removes'),
      removes: tablesOf('removes'),
    });
    return this.#sets.get(key)!;
  }
}
