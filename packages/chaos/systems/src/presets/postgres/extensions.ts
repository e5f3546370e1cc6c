import { spawnSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { program } from './server.ts';

/** The extensions among these that the installed server lacks. None, where no `pg_config` beside it tells its folders. */
export function missingExtensions(names: readonly string[]): readonly string[] {
  const { name } = program();
  const pgConfig = join(dirname(existsSync(name) ? realpathSync(name) : name), 'pg_config');
  const { status, stdout } = spawnSync(pgConfig, ['--sharedir'], { encoding: 'utf8', timeout: 5_000 });
  if (status !== 0) return [];
  return names.filter((one) => !existsSync(join(stdout.trim(), 'extension', `${one}.control`)));
}
