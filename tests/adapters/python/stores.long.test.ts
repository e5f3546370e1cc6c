import { join } from 'node:path';
import { expect, test } from 'vitest';
import { copyOf } from '../project.ts';
import { pythonOf } from './environments.ts';

const timeout = 600_000;

async function run(file: string, variables: Readonly<Record<string, string>>) {
  const folder = join(import.meta.dirname, 'projects/stores');
  const command = [await pythonOf('quick'), '-m', 'pytest', file];
  return copyOf({ folder, command, stores: 'postgres', variables }).run('races', '--jobs', '1');
}

const urlOf = (role: string): string => `postgresql://${role}:secret@db/shop`;
const tenants = (owner: string, FIRST: string) => ({ APP_URL: urlOf('shop'), OWNER_URL: urlOf(owner), FIRST });

test.for([
  ['lower() knows all letters', 'test_members.py', {}],
  ['row security applies to a second role', 'test_tenants.py', tenants('postgres', 'owner')],
  ['row security applies to a role that has logged in before', 'test_tenants.py', tenants('admin', 'application')],
  ['no PGUSER overrides the role of the settings', 'test_own_role.py', {}],
  ['a URL keeps its role', 'test_own_role.py', { POLLS_URL: urlOf('polls') }],
  ['requests share no session whose scope the test has made', 'test_session_scope.py', {}],
] as const)('%s, so the bug fails and its twin passes', { timeout }, async ([, file, variables]) => {
  const buggy = await run(file, { ...variables, BUG: '1' });
  const sound = await run(file, { ...variables, BUG: '0' });

  expect(buggy, buggy.said).toMatchObject({ status: 1, tests: { failed: [] }, failedInWorkers: [] });
  expect(sound, sound.said).toMatchObject({ status: 0, tests: { failed: [] }, failedInWorkers: [] });
});

test('where the tests fail, the message names the variables that the tool has set', { timeout }, async () => {
  const { status, said } = await run('test_tenants.py', { APP_URL: urlOf('shop') });

  expect(status).toBe(3);
  expect(said).toContain(
    'The tool has set DATABASE_URL, APP_URL, PGHOST, PGHOSTADDR, PGPORT, PGSSLMODE for its stores',
  );
});

test('a fork does not ask the system for its proxies', { timeout }, async () => {
  const ran = await run('test_system_proxies.py', { PYTHONPATH: 'site-packages' });

  expect(ran, ran.said).toMatchObject({ status: 0, endpoints: { 'POST /visits': 'passed' } });
});
