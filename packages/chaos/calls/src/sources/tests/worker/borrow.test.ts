import { expect, test } from 'vitest';
import { rowOf } from '../../../testing/exchanges.ts';
import { replayOn, rowsWith } from '../../../testing/replays.ts';
import { borrowed } from './borrow.ts';

const REFERENCES = ['checks.project_id projects', 'projects.owner_id users'];
const state = (id: number) =>
  rowsWith(
    {
      users: [
        { id, mail: `u${id}@a.test` },
        { id: 50, mail: 'guest@a.test' },
      ],
      projects: [{ id: id + 1, code: `project-${id}`, key: `key-${id}`, owner_id: id }],
      checks: [{ id: id + 2, code: `check-${id}`, project_id: id + 1 }],
    },
    ...REFERENCES,
  );
const [there, here] = [state(1), state(11)];

const own = replayOn(here, {
  path: '/projects/{code=project-11}/remove',
  headers: { cookie: 'session=own', 'content-type': 'text/plain', 'idempotency-key': 'own' },
  sql: ['select id from projects where code = ?', 'delete from projects where id = ?'],
  changes: [rowOf('projects', { id: 12, code: 'project-11', key: 'key-11', owner_id: 11 }, undefined, '12')],
});

const sent = (...given: Parameters<typeof replayOn>) =>
  borrowed(replayOn(...given), own, here).map(({ invocation }) => ({ ...invocation, body: String(invocation.body) }));

test('a value follows the table that it names, and not its name', () => {
  const [first] = sent(there, { path: '/ping/{code=check-1}?v=2', sql: ['select id from checks where code = ?'] });

  expect(first!.url).toBe('/ping/check-11?v=2');
});

test('a borrowed request gets the login of this test, and keeps the headers of its body', () => {
  const headers = { cookie: 'session=old', 'idempotency-key': 'old', 'x-key': 'key-1' };

  const [first] = sent(there, { path: '/a', headers, sql: ['select id from projects where key = ?'] });

  expect(first!.headers).toMatchObject({ cookie: 'session=own', 'idempotency-key': 'old', 'x-key': 'key-11' });
});

test('an amount that equals an id stays, and a foreign key names the parent', () => {
  const [first] = sent(there, {
    path: '/checks',
    body: '{"into":2,"grace":1}',
    sql: ['select id from users where id = ?', 'insert into checks (project_id, grace) values (?)'],
    changes: [rowOf('checks', undefined, { id: 9, project_id: 2, grace: 1 }, '9')],
  });

  expect(JSON.parse(first!.body)).toEqual({ into: 12, grace: 1 });
});

test('a row that both tests have gets a second try as it is', () => {
  const all = sent(there, {
    path: '/invite',
    body: '{"to":"guest@a.test"}',
    sql: ['select id from users where mail = ?'],
  });

  expect(all.slice(0, 2).map(({ body }) => JSON.parse(body).to)).toEqual(['u11@a.test', 'guest@a.test']);
});

test('where two tables have the id, the word before it decides', () => {
  const rows = rowsWith({ projects: [{ id: 1 }], checks: [{ id: 1, project_id: 1 }] }, ...REFERENCES);
  const sql = ['select id from projects where id = ?', 'select id from checks where id = ?'];

  expect(sent(rows, { path: '/projects/{a=1}/checks/{b=1}', sql })[0]!.url).toBe('/projects/12/checks/13');
});

test('a value that no row holds follows its name', () => {
  expect(sent(there, { path: '/projects/{pk=Zx9}/pause' })[0]!.url).toBe('/projects/project-11/pause');
});

test('without foreign keys, a long id leads to the parent', () => {
  const ids = ['a', 'b', 'c'].map((letter) => letter.repeat(24));
  const rows = rowsWith({ boards: [{ id: ids[0]! }, { id: ids[1]! }] });
  const card = rowOf('cards', undefined, { id: ids[2], board: ids[0] }, ids[2]);
  const donor = replayOn(rows, { path: `/boards/{id=${ids[1]}}`, sql: ['delete from boards where id = ?'] });

  const [first] = borrowed(donor, replayOn(rows, { path: '/cards', changes: [card] }), rows);

  expect(first!.invocation.url).toBe(`/boards/${ids[0]}`);
});
