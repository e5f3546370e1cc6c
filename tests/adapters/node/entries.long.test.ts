import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test, vi } from 'vitest';
import { copyOf } from '../project.ts';
import { raceSchool, schoolWith } from './school.ts';
import { shop } from './shop.ts';

vi.setConfig({ testTimeout: 600_000 });

async function entries(command: string, BUG: string, stores = 'postgres') {
  const project = await shop(command, { packages: 'entries', node: 24, stores, variables: { BUG } });
  return copyOf({ ...project, folder: fileURLToPath(new URL('entries', import.meta.url)) });
}

const VITEST = 'vitest --globals';
const HONO = 'POST /hono/items/{id}/order';
const HANDLERS = [
  HONO,
  'PUT /hono/items/{id}/order',
  'POST /koa/items/{id}/order',
  'POST /items/{id}/order',
  'procedure items.order',
  'graphql order',
];
const METHOD = 'shop.js:Deliveries.book';

const twins = [
  ['1', 'failed', 1],
  ['0', 'passed', 0],
] as const;

const all = (outcome: string, names: readonly string[]) => Object.fromEntries(names.map((name) => [name, outcome]));

test.for(twins)('handlers, callers and mounted routers, with BUG=%s', async ([BUG, outcome, code]) => {
  const { status, said, endpoints, failedInWorkers } = await (await entries(`${VITEST} handlers`, BUG)).run('races');

  expect(endpoints, said).toEqual(all(outcome, HANDLERS));
  expect([status, failedInWorkers], said).toEqual([code, []]);
});

test.for(twins)('the processors of BullMQ, with BUG=%s', async ([BUG, outcome, code]) => {
  const { status, said, endpoints } = await (await entries(`${VITEST} jobs`, BUG, 'postgres,redis')).run('races');

  expect(endpoints, said).toEqual(all(outcome, ['task jobs.js:processOrder', 'task orders:order']));
  expect(status, said).toBe(code);
});

test.for(twins)('a named method, which may give way without a word, with BUG=%s', async ([BUG, outcome, code]) => {
  const { run } = await entries(`${VITEST} functions`, BUG);

  const { status, said, endpoints } = await run('--entry', 'Deliveries.book', '--endpoint', 'function *');

  expect([status, endpoints[`function ${METHOD}`]], said).toEqual([code, outcome]);
});

test.for([
  'node --experimental-vm-modules node_modules/jest/bin/jest.js',
  'mocha --timeout 20000',
  'node --test',
  'node --import tsx --test',
])('%s shows all handlers, and guesses neither a factory nor a function that a request runs', async (runner) => {
  const plan = async (file: string) =>
    (await (await entries(`${runner} tests/${file}.spec.js`, '1')).run('--try')).said;
  const namesIn = (said: string) => Array.from(said.matchAll(/^ {2}(\S+ \S+) +about/gm), ([, name]) => name).sort();

  const ofHandlers = await plan('handlers');
  const ofFunctions = await plan('functions');

  expect(namesIn(ofHandlers), ofHandlers).toEqual(HANDLERS.toSorted());
  expect(namesIn(ofFunctions), ofFunctions).toEqual([HONO, `function ${METHOD}`]);
});

test('a file names a function, and skips routes', async () => {
  const { cwd, run } = await entries(`${VITEST} handlers functions`, '1', '');
  const tests = {
    run: 'true',
    entries: ['Deliveries.book'],
    skip: ['PUT /hono/items/*/order', 'POST /koa/items/{id}/order'],
  };
  writeFileSync(join(cwd, 'chaos.json'), JSON.stringify({ target: { services: { db: 'postgres' }, tests } }));

  const { status, said, endpoints } = await run('races', '--config', 'chaos.json', '--endpoint', 'function *');

  expect([status, endpoints], said).toMatchObject([
    1,
    { [`function ${METHOD}`]: 'failed', 'POST /koa/items/{id}/order': 'skip', 'PUT /hono/items/{id}/order': 'skip' },
  ]);
});

test('sound functions pass at their limits, and a lock in memory leaves the run partial', async () => {
  const { said, status, endpoints } = await raceSchool('0');

  expect({ status, endpoints }, said).toEqual({ status: 0, endpoints: schoolWith('passed') });
  expect(said).toContain('Partial: no findings · 2 of 3 endpoints tested, 1 more in part');
});
