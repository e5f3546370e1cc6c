import type { TracedCall } from '@qflow/core';
import { digestOfStatements } from '../../../cases/case-id.ts';
import { isStatement, type Statement, statementOf, verbOf } from '../../../instruments/trace/statement.ts';
import type { Statements } from '../observation.ts';

const sortedSet = (texts: readonly string[]): readonly string[] => [...new Set(texts)].sort();

/** Keeps each distinct statement, and each distinct set of them, once, since a suite makes millions. */
export class StatementTable {
  readonly #statements = new Map<string, Statement>();
  readonly #sets = new Map<string, Statements>();

  /** Undefined for a call that neither reads nor changes data. */
  of(call: TracedCall): Statement | undefined {
    if (!isStatement(call)) return undefined;
    const key = `${verbOf(call)} ${call.shape}`;
    if (!this.#statements.has(key)) this.#statements.set(key, statementOf(call));
    return this.#statements.get(key);
  }

  setOf(all: readonly Statement[]): Statements {
    const key = digestOfStatements(all);
    const known = this.#sets.get(key);
    if (known !== undefined) return known;
    const tablesOf = (...verbs: readonly Statement['verb'][]) =>
      sortedSet(all.flatMap(({ verb, writes }) => (verbs.includes(verb) ? writes : [])));
    const summary = (['adds', 'removes', 'changes'] as const)
      .flatMap((verb) => (tablesOf(verb).length === 0 ? [] : `${verb} ${tablesOf(verb).join(', ')}`))
      .join('; ');
    const removes = tablesOf('removes');
    const set = {
      all: [...new Set(all)],
      digest: key,
      digestOfWrites: digestOfStatements(all.filter(({ verb }) => verb !== undefined)),
      summary,
      mayUseUp: tablesOf('adds').length > 0 || tablesOf('changes').some((table) => !removes.includes(table)),
    };
    this.#sets.set(key, set);
    return set;
  }
}
