import { remember } from '../sql/session.ts';
import { parseSql, type Statement, unknownStatement } from '../sql/statement.ts';
import type { Dialect } from '../sql/tokens.ts';
import { MAX_SQL, MAX_TEXT } from '../wire/framer.ts';
import { bindingOf, type Capabilities, encode, Fields, MAX_PAYLOAD, queryText } from './packets.ts';
import type { Form } from './responses.ts';

export const codes = { quit: 0x01, query: 0x03, prepare: 0x16, execute: 0x17, longData: 0x18, close: 0x19, bulk: 0xfa };
/** MariaDB's id for the statement that was prepared last, which lets a caller execute it without waiting. */
const LAST_PREPARED = 0xffff_ffff;

export interface Prepared {
  readonly statements: readonly Statement[];
  /** Absent where it is too long to be read whole. */
  readonly sql?: string;
  /** The start of its last execution that has bound types. */
  typed?: string;
  /** Only of a statement that takes a named lock: the types of its last execution. */
  types?: readonly number[];
  id?: number;
  parameters?: number;
  hasLongData?: boolean;
  /** The start of an execution that a trap has kept from the server. A caller may send the types in it only once. */
  unsent?: string | undefined;
}

export interface Command {
  readonly form: Form;
  /** Its shape, where it has no statements. */
  readonly name?: string;
  readonly statements?: readonly Statement[];
  /** The part that differs between two calls of one shape. */
  readonly values?: string;
  readonly opensCursor?: boolean;
  readonly prepared?: Prepared | undefined;
}

const rollback = parseSql('rollback', 'mysql');
const others: Partial<Record<number, Command>> = {
  2: { form: 'results', name: 'use' },
  4: { form: 'rows', name: 'show columns' },
  9: { form: 'text', name: 'show status' },
  14: { form: 'results', name: 'ping' },
  // COM_CHANGE_USER, COM_STMT_FETCH and COM_RESET_CONNECTION.
  17: { form: 'login', statements: rollback },
  28: { form: 'rows', statements: parseSql('fetch', 'mysql') },
  31: { form: 'results', statements: rollback },
};

/** The commands of one connection, with its prepared statements. */
export class Commands {
  readonly #prepared = new Map<number, Prepared>();

  /** Returns nothing for a command that gets no response. */
  read(body: string, capabilities: Capabilities, dialect: Dialect): Command | undefined {
    const [code, id] = [body.charCodeAt(0), new Fields(body, 1).int(4)];
    const prepared = this.#prepared.get(id);
    switch (code) {
      case codes.query: {
        const sql = queryText(body, capabilities);
        return { form: 'results', statements: parseSql(sql, dialect), values: sql };
      }
      case codes.prepare: {
        const added = {
          statements: parseSql(body.slice(1), dialect),
          ...(body.length < MAX_SQL && { sql: body.slice(1) }),
        };
        remember(this.#prepared, LAST_PREPARED, added);
        return { form: 'prepared', name: 'prepare', prepared: added };
      }
      case codes.execute:
      case codes.bulk:
        if (prepared?.parameters && code === codes.execute && bindingOf(body, prepared.parameters, capabilities).types)
          prepared.typed = body.slice(0, MAX_TEXT);
        return {
          form: 'results',
          statements: prepared?.statements ?? [unknownStatement],
          values: body.slice(5),
          opensCursor: code === codes.execute && (body.charCodeAt(5) & 0x7) !== 0,
          prepared,
        };
      case codes.longData:
        if (prepared) prepared.hasLongData = true;
        return undefined;
      case codes.close:
        this.#prepared.delete(id);
        return undefined;
      case codes.quit:
        return undefined;
      default:
        return others[code] ?? { form: 'results', name: `command ${code}` };
    }
  }

  /** The prepared statement that a command executes. */
  readonly executedBy = (body: string): Prepared | undefined =>
    body.charCodeAt(0) === codes.execute ? this.#prepared.get(new Fields(body, 1).int(4)) : undefined;

  confirm(prepared: Prepared, facts: { readonly id: number; readonly parameters: number }): void {
    remember(this.#prepared, facts.id, Object.assign(prepared, facts));
  }
}

/** Adds the types of an execution that never reached the server to the next one, unless that has its own. */
export function withTypes(
  request: Buffer,
  { unsent = '', parameters = 0 }: Prepared,
  capabilities: Capabilities,
): Buffer {
  const body = request.toString('latin1', 4);
  if (parameters === 0 || [body, unsent].some((one) => one.charCodeAt(0) !== codes.execute)) return request;
  const { types } = bindingOf(unsent, parameters, capabilities);
  const own = bindingOf(body, parameters, capabilities);
  if (types === undefined || own.types !== undefined || body.length + types.length >= MAX_PAYLOAD) return request;
  return encode(body.slice(0, own.start) + types + body.slice(own.start + 1));
}
