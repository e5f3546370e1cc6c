import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { copyOf } from '../project.ts';
import { project } from './environments.ts';

vi.setConfig({ testTimeout: 900_000 });

const PYTEST = 'pytest -p pytest_django.plugin --ds settings';

const cards = async (command: string, variables = {}) =>
  copyOf(await project('django-cards', 'newest', command, 'postgres', variables));

test('a worker runs its test at the first start, although the command names tests of other files by their ids', async () => {
  const { cwd, run } = await cards(`${PYTEST} cards/tests.py::OwnRow::test_spend test_plain.py::test_sum`);
  writeFileSync(join(cwd, 'test_plain.py'), 'def test_sum():\n    assert 1 + 1 == 2\n');

  const { said, endpoints, out } = await run('races', '--jobs', '1');

  expect(endpoints, said).toEqual({ 'POST /cards/{id}/spend': 'failed' });
  const log = readFileSync(join(out, 'races/tests/deployment/logs/worker.log'), 'utf8');
  expect(log).toContain('1 passed');
  expect(log).not.toMatch(/not found|2 passed/);
});

test.each([
  ['pytest', `${PYTEST} cards/tests.py -k nothing`],
  ['pytest', `${PYTEST} cards/tests.py::nothing`],
  ['unittest', 'django test --settings settings -k nothing'],
])('a filter of %s that matches no test is named: %s', async (runner, command) => {
  const { said, status } = await (await cards(command)).run('--try');

  expect(said).toContain(`${runner} ran no test, since none matches the filter`);
  expect(status).toBe(3);
});

test('a test that relies on SQLite fails with a word on the swap', async () => {
  const { cwd, run } = await cards('django test --settings settings cards.tests.OwnRow with_first_id');
  const source = `from cards.models import Card
from django.test import TestCase

class FirstId(TestCase):
    def test_first_id(self):
        self.assertEqual(Card.objects.create().id, 1)
`;
  writeFileSync(join(cwd, 'with_first_id.py'), source);

  const { said } = await run('--try');

  expect(said).toMatch(/test_first_id failed .* has swapped SQLite for postgres/);
});

test('an adapter that fails at its import is named, with its error', async () => {
  const { cwd, run } = await cards('unittest', { PYTHONPATH: 'own' });
  mkdirSync(join(cwd, 'own'));
  writeFileSync(join(cwd, 'own/contextvars.py'), '');

  const { said } = await run('--try');

  expect(said).toMatch(/the adapter failed while Python 3\.\d+ loaded it \(ImportError: .*ContextVar/);
});

test('a background task in the middle of its transaction keeps no endpoint from its cases', async () => {
  const { run } = copyOf(await project('background', 'newest', 'pytest -p asyncio', 'postgres'));

  const { said, endpoints, failures } = await run('races');

  expect(endpoints, said).toEqual({
    'POST /spend/{id}': 'failed',
    'POST /redeem/{id}': expect.stringMatching(/passed|failed/),
  });
  for (const one of failures) expect(one.endpoints, said).toContain('POST /spend/{id}');
});
