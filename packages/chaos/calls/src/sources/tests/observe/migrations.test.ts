import { expect, test } from 'vitest';
import { calls } from '../../../testing/shorthand.ts';
import { Migrations } from './migrations.ts';

test.each([
  ['slow migrations', ['write cards', 'write alembic_version', 'read cards'], 3, true],
  [
    'one transaction of them',
    ['write knex_migrations_lock', 'begin', 'write cards', 'write knex_migrations', 'commit'],
    1,
    true,
  ],
  ['quick ones', ['write cards', 'write alembic_version'], 1, false],
  ['a seed after them', ['write cards', 'write alembic_version', 'write users'], 3, false],
  ['no write', ['read cards'], 3, false],
])('whether the stores are copied after %s', (_, shapes, secondsApart, isCopied) => {
  const migrations = new Migrations();

  for (const call of calls(...shapes)) migrations.note({ ...call, startNs: call.id * secondsApart * 1e9 });

  expect(migrations.areWorthCopy).toBe(isCopied);
});
