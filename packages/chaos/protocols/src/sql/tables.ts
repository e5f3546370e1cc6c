/**
 * Finds the tables that a query reads and changes, in one pass over its words.
 *
 * Most keywords may also name a table or a column, so only its place tells what a word means. Each bracket opens a scope, which knows
 * its present clause. A table follows the verb of a write, FROM, JOIN, or a comma in the clause FROM, and is skipped once it is noted.
 * So `update set set a = 1 from conflict, b` changes the table `set`, and reads `conflict` and `b`.
 */
import { deletedTables, type Joined, updatedTables } from './joined-writes.ts';
import { type Change, isName, nameAt, skipModifiers } from './names.ts';
import { unquoted } from './shape.ts';
import type { Dialect } from './tokens.ts';

export interface Tables {
  readonly read: readonly string[];
  readonly changes: readonly Change[];
  /** The names of the queries in its WITH that write. */
  readonly writingQueries: readonly string[];
}

interface Scope {
  /** Empty before its first keyword, as in the arguments of `extract(year from day)`. */
  clause: string;
  /** The verb of its write. */
  verb?: string;
  /** The last of its tables has followed JOIN, so a USING names columns. */
  isAfterJoin?: boolean;
  /** The queries of its WITH that are in sight. They hide tables of the same name. */
  readonly queries: string[];
  isRecursive?: boolean;
  /** The query of its WITH whose body comes next. */
  nextQuery?: string;
  /** The query of the outer WITH whose body it is. */
  readonly bodyOf?: string | undefined;
  readonly mayWrite: boolean;
  /** Its tables are those of the outermost scope, as in `update (a join b) set`. */
  readonly isOutermostList: boolean;
}

const VERBS = /^(insert|replace|merge|update|delete)$/;
const CLAUSES = /^(select|where|group|order|limit|returning|window|union|intersect|except|into)$/;
const SUBQUERY = /^(select \S+|with \S+|table \S+|values (\(|row))$/;
const UPSERT = /^on (conflict (\(|do|on)|duplicate key)$/;

export const tablesOf = (words: readonly string[], dialect: Dialect): Tables => new Pass(words, dialect).run();

class Pass {
  readonly #words: readonly string[];
  readonly #dialect: Dialect;
  readonly #scopes: Scope[] = [{ clause: '', queries: [], mayWrite: true, isOutermostList: true }];
  readonly #read: string[] = [];
  readonly #changes: Change[] = [];
  readonly #writingQueries: string[] = [];
  readonly #joined: Joined[] = [];
  /** The place of the list that names the targets of a write with a join. */
  #targetsAt: number | undefined;
  /** The place of the next word. */
  #at = 0;

  constructor(words: readonly string[], dialect: Dialect) {
    this.#words = words;
    this.#dialect = dialect;
  }

  run(): Tables {
    while (this.#at < this.#words.length) this.#step(this.#words[this.#at++]!);
    const { verb } = this.#scopes[0]!;
    if (this.#targetsAt !== undefined) {
      const tables = (verb === 'update' ? updatedTables : deletedTables)(this.#words, this.#targetsAt, this.#joined);
      for (const table of new Set(tables)) this.#changes.push({ verb: verb!, table });
    }
    // A text may be clipped before its targets.
    if (verb !== undefined && this.#changes.length === 0) this.#changes.push({ verb, table: this.#read[0] ?? '' });
    return { read: this.#read, changes: this.#changes, writingQueries: this.#writingQueries };
  }

  get #scope(): Scope {
    return this.#scopes.at(-1)!;
  }

  get #isPostgres(): boolean {
    return this.#dialect === 'postgres';
  }

  /** So many words from the next one on. @param offset -1 for the present word */
  #peek(count = 1, offset = 0): string {
    return this.#words.slice(this.#at + offset, this.#at + offset + count).join(' ');
  }

  #step(word: string): void {
    const scope = this.#scope;
    const { clause, verb } = scope;
    const before = this.#words[this.#at - 2] ?? '(';
    const isFirst = clause === '' || clause === 'with';

    if (word === '(' || word === '[') this.#open(before);
    else if (word === ')' || word === ']') this.#close();
    else if (word === 'as') this.#skipLabel();
    else if (word === 'with' && (clause === '' || clause === 'insert')) this.#beginWith();
    else if (word === ',' && clause === 'with') this.#nameQuery();
    else if (VERBS.test(word) && isFirst && scope.mayWrite) this.#write(word);
    else if (word === 'copy' && this.#at === 1) this.#copy();
    else if (word === 'lock' && this.#at === 1) this.#lock();
    else if (word === 'pg_notify') this.#changes.push({ verb: 'notify', table: '' });
    else if (word === 'into' && clause === 'select' && this.#isPostgres) this.#selectInto();
    else if (word === 'set' && verb === 'update' && clause === 'from' && !this.#isPostgres) {
      this.#targetsAt = this.#at;
      scope.clause = word;
    } else if (this.#leadsToTable(word, before)) {
      scope.isAfterJoin = word.endsWith('join');
      this.#table();
    } else if (CLAUSES.test(word)) scope.clause = word;
    else if (word === 'on' && UPSERT.test(this.#peek(3, -1))) scope.clause = 'conflict';
    else if (clause === 'from' && word === 'when' && verb === 'merge') scope.clause = word;
    else if (clause === 'from' && word === 'for' && /^(update|share|no|key)$/.test(this.#peek())) scope.clause = word;
  }

  #leadsToTable(word: string, before: string): boolean {
    const { clause, isAfterJoin, verb } = this.#scope;
    if (word === 'from') return clause !== '' && clause !== 'copy' && before !== 'distinct';
    if (word === 'table') return clause !== 'from';
    if (word === 'using') return clause === 'merge' || (clause === 'from' && verb === 'delete' && !isAfterJoin);
    // MySQL has `use index for join`.
    return clause === 'from' && /^(,|(straight_)?join)$/.test(word) && before !== 'for';
  }

  #open(before: string): void {
    const { clause, nextQuery } = this.#scope;
    const bodyOf = clause === 'with' && /^(as|materialized)$/.test(before) ? nextQuery : undefined;
    const mayWrite = bodyOf !== undefined || (clause === 'copy' && this.#at === 2);
    this.#scopes.push({ clause: '', queries: [], bodyOf, mayWrite, isOutermostList: false });
  }

  #close(): void {
    const { bodyOf } = this.#scopes.length > 1 ? this.#scopes.pop()! : {};
    if (bodyOf !== undefined) this.#scope.queries.push(bodyOf);
  }

  /** Any keyword may be the name of a column in the result. */
  #skipLabel(): void {
    if (/^(select|from|returning)$/.test(this.#scope.clause) && isName(this.#peek())) this.#at += 1;
  }

  #beginWith(): void {
    const isRecursive = this.#peek() === 'recursive' && !/^(as|\()$/.test(this.#peek(1, 1));
    // WITH also occurs in the names of types, and in DECLARE.
    if (!isRecursive && !/^(as|\()$/.test(this.#peek(1, 1))) return;
    if (isRecursive) this.#at += 1;
    Object.assign(this.#scope, { clause: 'with', isRecursive });
    this.#nameQuery();
  }

  #nameQuery(): void {
    const scope = this.#scope;
    scope.nextQuery = nameAt(this.#words, this.#at++);
    if (scope.isRecursive) scope.queries.push(scope.nextQuery);
  }

  /** Skips the modifiers and the name that follow. */
  #takeName(): string {
    const at = skipModifiers(this.#words, this.#at, this.#dialect);
    this.#at = isName(this.#words[at]) ? at + 1 : at;
    return nameAt(this.#words, at);
  }

  /** One item of the clause FROM: a table, a function, or a bracket with a query or a join. */
  #table(): void {
    this.#scope.clause = 'from';
    const name = this.#takeName();
    if (name === '') {
      if (this.#peek() !== '(' || SUBQUERY.test(this.#peek(2, 1))) return;
      this.#scopes.push({ clause: '', queries: [], mayWrite: false, isOutermostList: this.#scope.isOutermostList });
      this.#at += 1;
      this.#table();
      return;
    }
    if (name === 'rows' && this.#peek() === 'from') {
      this.#at += 1;
      return;
    }
    const isTable = this.#peek() !== '(' && (this.#isPostgres || name !== 'dual');
    if (!isTable || this.#scopes.some(({ queries }) => queries.includes(name))) return;
    this.#read.push(name);
    const alias = unquoted(this.#peek(1, this.#peek() === 'as' ? 1 : 0));
    if (this.#scope.isOutermostList) this.#joined.push({ table: name, alias });
  }

  #write(verb: string): void {
    const scope = this.#scope;
    if (verb !== 'update' && !isName(this.#peek())) return;
    Object.assign(scope, { clause: verb, verb });
    if (scope.bodyOf !== undefined) this.#writingQueries.push(scope.bodyOf);
    if (verb === 'update' && !this.#isPostgres) this.#table();
    else if (verb === 'delete') this.#delete();
    else this.#changes.push({ verb, table: this.#takeName() });
  }

  #delete(): void {
    while (!this.#isPostgres && /^(low_priority|quick|ignore)$/.test(this.#peek())) this.#at += 1;
    const hasFrom = this.#peek() === 'from';
    if (hasFrom) this.#at += 1;
    if (this.#isPostgres || (hasFrom && !/^(,|using)$/.test(this.#peek(1, 1)))) {
      this.#changes.push({ verb: 'delete', table: this.#takeName() });
      this.#scope.clause = 'from';
      return;
    }
    this.#targetsAt = this.#at;
    while (this.#at < this.#words.length && !/^(from|using)$/.test(this.#peek())) this.#at += 1;
    this.#at += 1;
    this.#table();
  }

  #copy(): void {
    this.#scope.clause = 'copy';
    const table = this.#takeName();
    if (table === '') return;
    const direction = this.#words.slice(this.#at).find((word) => word === 'from' || word === 'to');
    if (direction === 'from') this.#changes.push({ verb: 'copy', table });
    else this.#read.push(table);
  }

  #lock(): void {
    if (!this.#isPostgres && this.#peek() === 'tables') this.#at += 1;
    this.#table();
  }

  #selectInto(): void {
    if (/^(temp|temporary|unlogged)$/.test(this.#peek()) && this.#peek(1, 1) !== 'from') this.#at += 1;
    this.#changes.push({ verb: 'create', table: this.#takeName() });
  }
}
