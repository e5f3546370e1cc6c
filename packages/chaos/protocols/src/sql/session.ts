import { bounded, unique } from '../wire/shape.ts';
import type { Description, Result } from '../wire/tapped-connection.ts';
import type { Change } from './names.ts';
import type { Statement } from './statement.ts';

/** The most prepared statements that one connection remembers, and the most changes that name a commit. */
const MAX_STATEMENTS = 2_000;
const MAX_CHANGES = 100;
/** A call of several statements has the first of these kinds that one of them has. */
const kinds = ['commit', 'write', 'read', 'begin', 'rollback'] as const;

/** The oldest entry makes room. */
export function remember<Key, Value>(known: Map<Key, Value>, key: Key, value: Value): void {
  known.delete(key);
  if (known.set(key, value).size > MAX_STATEMENTS) known.delete(known.keys().next().value!);
}

/** How the response to some statements has ended. */
interface Ended {
  readonly hasFailed: boolean;
  readonly isInTransaction: boolean;
  readonly error: Result['error'];
  readonly errorMessage?: string | undefined;
}

/** An injected error takes the place of the first such statement, so a BEGIN or SAVEPOINT before it still runs. */
export const doesWork = ({ kind }: Statement): boolean => kind !== 'housekeeping' && kind !== 'begin';

const runsProcedure = ({ kind, shape }: Statement): boolean => kind === 'write' && /^(call|do) /.test(shape);

/** The end of one statement that has succeeded. */
export interface StatementResult {
  /** Rows found or changed, or null where the server does not tell. */
  readonly rows: number | null;
  /** The server has committed everything up to here, although the statement is no COMMIT. */
  readonly hasCommitted?: boolean;
}

/** The transactions of one connection. Requests alone name a commit, since a pipeline sends it before any response. */
export class SqlSession {
  readonly #protocol: Description['protocol'];
  readonly #prepared = new Map<string, Statement>();
  readonly #changes = new Map<string, Change>();
  #hasBegun = false;
  #hasUncommitted = false;
  #sessionLevel = '';
  #level: string | undefined;
  /** The isolation level of the last statement, where the caller has chosen one. */
  isolation = '';

  constructor(protocol: Description['protocol']) {
    this.#protocol = protocol;
  }

  /** The caller has sent a BEGIN, and not yet its end. */
  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  /** Follows a statement as it is sent, and returns it with the facts that only its connection knows. */
  send(sent: Statement): Statement {
    const { name, prepares, setting = '', index } = sent;
    if (name && prepares) remember(this.#prepared, name, prepares);
    const statement = name && !prepares ? { ...(this.#prepared.get(name) ?? sent), index } : sent;
    if (statement.kind === 'begin' && !this.#hasBegun) this.#changes.clear();
    this.#hasBegun ||= statement.kind === 'begin';
    this.configure(setting);
    for (const change of statement.changes) {
      if (this.#changes.size < MAX_CHANGES) this.#changes.set(`${change.verb} ${change.table}`.trim(), change);
    }
    if (statement.kind === 'rollback') this.idle();
    const turnsAutocommitOn = this.#changes.size > 0 && !this.#hasBegun && /autocommit = (1|on|true)/.test(setting);
    if (statement.kind !== 'commit' && !turnsAutocommitOn) return statement;
    const shape = `commit [${[...this.#changes.keys()].join(', ')}]`;
    const changes = [...this.#changes.values()];
    this.idle();
    return { ...statement, kind: 'commit', shape, changes };
  }

  /** Notes an isolation level in a setting or in the options of the connection. */
  configure(setting: string): void {
    const named = /isolation.{1,12}?(serializable|repeatable|read)/s.exec(setting)?.[1];
    // A read-only transaction that waits for a safe snapshot meets no conflict.
    const level = /read only/.test(setting) && /(?<!not )deferrable/.test(setting) ? 'read' : named;
    if (level && /characteristics|default_transaction/.test(setting)) this.#sessionLevel = level;
    else this.#level = level ?? this.#level;
    this.isolation = this.#level ?? this.#sessionLevel;
  }

  /** No transaction is open, and no statement is under way. */
  idle(): void {
    this.#changes.clear();
    this.#hasBegun = false;
    this.#level = undefined;
  }

  describe(statements: readonly Statement[]): Description {
    const kind = kinds.find((one) => statements.some((statement) => statement.kind === one)) ?? 'housekeeping';
    const shown = statements.filter((statement) => kind === 'housekeeping' || statement.kind !== 'housekeeping');
    const writes = unique(shown.flatMap(({ changes }) => changes.map(({ table }) => table)).filter(Boolean));
    const comment = shown.at(-1)?.comment;
    // A cursor executes one statement many times.
    const withData = new Set(shown.filter((one) => one.kind === 'read' || one.kind === 'write'));
    return {
      protocol: this.#protocol,
      shape: bounded(unique(shown.map(({ shape }) => shape)).join('; ')) || 'ping',
      kind,
      touches: unique([...writes, ...shown.flatMap(({ touches }) => touches)]),
      writes,
      ...(comment && { comment }),
      ...((withData.size > 1 || shown.some(runsProcedure)) && { hasSeveralStatements: true }),
      ...(kind === 'read' && shown.some(({ functions }) => functions?.length) && { mayWrite: true }),
    };
  }

  /** Follows the response to statements that `send` has returned. */
  settle(
    statements: readonly Statement[],
    results: readonly StatementResult[],
    { hasFailed, isInTransaction, error, errorMessage }: Ended,
  ): Result {
    let [isDurable, hasRows] = [false, false];
    for (const [index, { rows, hasCommitted }] of results.entries()) {
      // A procedure has several results.
      const { kind, countsRows, hidesWrites = false } = statements[index] ?? statements.at(-1) ?? {};
      const hasEffect = (kind === 'read' || kind === 'write') && (rows !== 0 || !countsRows || hidesWrites);
      hasRows ||= hasEffect;
      this.#hasUncommitted = kind !== 'rollback' && (this.#hasUncommitted || (hasEffect && kind === 'write'));
      if (kind === 'commit' || hasCommitted) {
        isDurable ||= this.#hasUncommitted;
        this.#hasUncommitted = false;
      }
    }
    if (!isInTransaction) {
      isDurable ||= this.#hasUncommitted && !hasFailed;
      this.#hasUncommitted = false;
    }
    return {
      outcome: hasFailed ? 'error' : 'ok',
      isEmpty: !(hasFailed || hasRows || isDurable),
      isInTransaction,
      isDurable,
      ...(error && { error }),
      // The messages of other errors quote rows.
      ...((error === 'deadlock' || error === 'serialization') && errorMessage && { errorMessage }),
    };
  }
}
