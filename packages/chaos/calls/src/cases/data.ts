import type { RowEdit } from '@qflow/protocols/readers';
import type { Entry, Origin } from '../instruments/harness/entry.ts';

/** The rows that an entry meets in its origin, and the means to give it other rows. */
export interface Data {
  /** First the rows that it writes, names or refers to, then their parents, and last the only row of each table that it reads. */
  readonly rows: readonly UsedRow[];
  /** Its origin with these edits. `restore` throws `EditRefused` where a store does not take them. */
  originAfter(edits: readonly RowEdit[]): Origin;
}

export interface UsedRow {
  readonly table: string;
  readonly key: string;
  /** Its texts, numbers and booleans, as texts. */
  readonly cells: Readonly<Record<string, string>>;
  /** The columns by which the calls of the entry look rows of its table up. */
  readonly askedColumns: readonly string[];
  /** The columns by which it refers to a parent that has no other such row. */
  readonly onlyChildBy: readonly string[];
  /** The table of each row that refers to it. */
  readonly children: readonly string[];
  /** Absent unless a value of the caller names it. */
  readonly naming?: Naming | undefined;
}

interface Naming {
  readonly column: string;
  /** The value is a login. */
  readonly isHeader: boolean;
  /** The entry with another value of the same form. Undefined where its input cannot be varied. */
  readonly fresh: Entry | undefined;
}

export class EditRefused extends Error {
  override readonly name = 'EditRefused';

  constructor(edits: readonly Pick<RowEdit, 'table'>[]) {
    super(`the database has refused the change of ${edits.map(({ table }) => table).join(', ')} that a case needs`);
  }
}
