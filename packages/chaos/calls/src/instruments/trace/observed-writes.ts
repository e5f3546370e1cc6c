import { type Call, isSameTable, keyOf } from './call.ts';

/** The tables that calls were seen to change, beyond those that their text names. */
export class ObservedWrites {
  /** Grows with each new table. */
  version = 0;
  readonly #tables = new Map<string, readonly string[]>();
  /** The calls whose change shows before their transaction commits. */
  readonly #immediate = new Set<string>();

  add(call: Call, tables: readonly string[]): void {
    if (call.isInTransaction && tables.length > 0) this.#immediate.add(keyOf(call));
    const known = this.#tables.get(keyOf(call)) ?? [];
    const named = call.isDurable ? [...call.writes, ...known] : known;
    const more = [...new Set(tables)].filter((table) => !named.some((one) => isSameTable(one, table)));
    this.version += more.length;
    if (more.length > 0) this.#tables.set(keyOf(call), [...known, ...more]);
  }

  /** The call with these writes. @param earlier the calls before it */
  correct(call: Call, earlier: readonly Call[]): Call {
    const tables = this.#tables.get(keyOf(call));
    if (tables === undefined) return call;
    if (call.kind === 'commit' && call.writes.length === 0 && !transactionOf(call, earlier).some(mayChange))
      return call;
    const stays = call.isInTransaction ? this.#immediate.has(keyOf(call)) && !call.isEmpty : call.writes.length === 0;
    return {
      ...call,
      kind: call.kind === 'read' ? 'write' : call.kind,
      writes: [...new Set([...call.writes, ...tables])],
      touches: [...new Set([...call.touches, ...tables])],
      isDurable: call.isDurable || (stays && call.outcome === 'ok'),
    };
  }
}

const mayChange = ({ kind, mayWrite }: Call): boolean => kind === 'write' || mayWrite === true;

function transactionOf({ connection }: Call, earlier: readonly Call[]): readonly Call[] {
  const own = earlier.filter((call) => call.connection === connection);
  return own.slice(own.findLastIndex(({ isInTransaction }) => !isInTransaction) + 1);
}
