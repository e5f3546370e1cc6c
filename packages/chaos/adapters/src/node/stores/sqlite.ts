// No case may write to an embedded database, since the tool cannot rewind it.
import fs from 'node:fs';
import { oldIn } from '../guard/journal.ts';
import { refusal } from '../guard/refusal.ts';
import { onLoad } from '../hooks/commonjs.ts';
import { nextTick } from '../hooks/originals.ts';
import { type Around, type Internal, wrap } from '../hooks/wrap.ts';
import { isGuarding } from '../pause/memory.ts';
import { state } from '../pause/state.ts';
import { tell } from '../tool/channel.ts';
import { shortPath } from '../tool/settings.ts';

const WRITE = /(^|[;)]|\*\/)\s*(insert|update|delete|replace|create|drop|alter)\s/im;
const EXECUTIONS = ['run', 'get', 'all', 'iterate', 'each'];

let isOpened = false;
let isBuiltinGuarded = false;

const refuseWrites =
  (sqlOf: (self: Internal, args: Internal[]) => unknown, database?: Internal): Around =>
  (call, args, self) => {
    isOpened = true;
    if (!isGuarding() || !WRITE.test(String(sqlOf(self, args)))) return call(...args);
    const { name, filename } = database ?? self;
    const path = name || filename;
    // After the cases, the tests may write to a database in memory or in a newer file.
    if (!state.isPaused && path && oldIn(path) === undefined) return call(...args);
    const error = refusal('sqlite', shortPath(path || 'a database'));
    if (typeof args.at(-1) !== 'function') throw error;
    nextTick(() => args.at(-1).call(self, error));
    return self;
  };

const ofArgument = refuseWrites((_, [sql]) => sql);

function guardStatement(statement: Internal, around: Around): void {
  for (const name of EXECUTIONS) if (name in statement) wrap(statement, name, around);
}

export function guardSqlite(): void {
  onLoad(/^(better-sqlite3\/lib\/database|libsql\/index)\.js$/, (module, library) => {
    library.wrap(module.exports.prototype, 'exec', ofArgument);
    library.wrap(module.exports.prototype, 'prepare', (prepare, args, database) => {
      const statement = prepare(...args);
      guardStatement(
        statement,
        refuseWrites(() => args[0], database),
      );
      return statement;
    });
  });
  onLoad(/^sqlite3\/lib\/sqlite3\.js$/, (module, library) => {
    const { Database, Statement } = module.exports;
    library.wrap(Database?.prototype, 'exec', ofArgument);
    guardStatement(
      library.need(Statement, 'Statement').prototype,
      refuseWrites(({ sql }) => sql),
    );
  });
  // Each instance of PGlite reads its image, whichever of its bundles was loaded.
  wrap(fs.promises, 'readFile', (read, args) => {
    if (/\/pglite\/dist\/\w+\.(data|wasm)$/.test(String(args[0]))) {
      isOpened = true;
      tell('pglite', {});
    }
    return read(...args);
  });
}

/** Loading `node:sqlite` prints a warning, so it is guarded only once the project has done so. */
export function hasOpenedSqlite(): boolean {
  if (!isBuiltinGuarded && (process as Internal).moduleLoadList.includes('NativeModule sqlite')) {
    const { DatabaseSync, StatementSync }: Internal = process.getBuiltinModule('node:sqlite');
    wrap(DatabaseSync.prototype, 'exec', ofArgument);
    guardStatement(
      StatementSync.prototype,
      refuseWrites(({ sourceSQL }) => sourceSQL),
    );
    isBuiltinGuarded = true;
  }
  return isOpened || isBuiltinGuarded;
}
