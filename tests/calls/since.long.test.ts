import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { withPostgres } from './run.ts';
import { CANCEL, CREATE, lostTip, repository, SHIP, TIP } from './since/project.ts';

vi.setConfig({ testTimeout: 300_000 });

const readAndTip = `test('read', async () => {
  const path = '/' + (await order()) + '/tip';
  const read = async () => (await fetch(url + '/orders' + path)).text();
  await read();
  await post(path, { cents: 5 });
  await read();
});`;

describe.each(['tests', 'traffic'] as const)('--since with %s', withPostgres, (source) => {
  test('finds a race with a partner that has not changed', async () => {
    const { edit, since } = repository(source);
    edit('app.mjs', 'not cancelled and not shipped', 'not cancelled');

    const ended = await since('races');

    expect(ended, ended.said).toMatchObject({ status: 1, selected: [CANCEL] });
  });

  test('selects by a function that only a later refusal runs, and by the file of one that nothing runs', async () => {
    const { edit, since } = repository(source);
    edit('app.mjs', '[400]', '[400, {}]');
    edit('db.mjs', 'delete from', 'truncate');

    const ended = await since('races');

    expect(ended, ended.said).toMatchObject({ status: 0, selected: [CANCEL, SHIP, TIP] });
    expect(ended.said).toContain('purge (db.mjs:7)');
  });

  test('selects the write whose cases send a changed read', async () => {
    const { edit, since, commit } = repository(source);
    edit('app.mjs', 'const create', 'const show = async (id) => String((await orderOf(id))?.tip);\nconst create');
    edit(
      'app.mjs',
      'response.end()',
      "response.end(request.url.endsWith('tip') ? await show(request.url.split('/')[2]) : '')",
    );
    edit('orders.spec.mjs', "test('tip'", `${readAndTip}\ntest('tip'`);
    commit();
    edit('app.mjs', '?.tip', '?.tip / 100');

    const ended = await since('races');

    expect(ended, ended.said).toMatchObject({ status: 0, selected: expect.arrayContaining([TIP]) });
    expect(ended.said).not.toContain('every endpoint');
  });

  test('finds a bug in a file that only faults reach', async () => {
    const { edit, since } = repository(source);
    edit('errors.mjs', '500', '200');

    const ended = await since('calls');

    expect(ended, ended.said).toMatchObject({ status: 1, selected: [CREATE, CANCEL, SHIP, TIP] });
  });

  test('passes with nothing selected, unless a test fails', async () => {
    const { edit, since } = repository(source);
    edit('app.mjs', 'A sound application', 'Orders');

    const ended = await since();
    expect(ended, ended.said).toMatchObject({ status: 0, selected: [] });
    expect(ended.said).toContain('select no endpoint');

    edit('orders.spec.mjs', '400', '422');
    expect(await since()).toMatchObject({ status: 3 });
  });

  test('keeps the entries of other endpoints in an update, and drops a fixed one', async () => {
    const { cwd, edit, since, run, commit } = repository(source);
    const [flags, known] = [
      ['races', '--baseline', 'known.yaml', '--update-baseline'],
      () => readFileSync(join(cwd, 'known.yaml'), 'utf8'),
    ];
    edit(...lostTip);
    await run(...flags);
    commit();
    const before = known();
    expect(before).toContain('serial-order');

    edit('app.mjs', '[409]', '[409, {}]');
    expect(await since(...flags)).toMatchObject({ status: 0, selected: [CANCEL] });
    expect(parse(known())).toMatchObject(parse(before));

    edit(lostTip[0], lostTip[2], `${lostTip[1]}, void (await orderOf(id))`);
    expect(await since(...flags)).toMatchObject({ status: 0, selected: [CANCEL, TIP] });
    expect(known()).not.toContain('serial-order');
  });
});

describe('--since beside requests', withPostgres, () => {
  const sweep =
    "import { db } from './db.mjs';\nconst sweep = () => db.query('update orders set tip = 0 where tip > 0');\n";

  test('selects a changed command alone', async () => {
    const { cwd, edit, since, commit } = repository('traffic', {
      commands: { sweep: [process.execPath, 'sweep.mjs'] },
    });
    writeFileSync(join(cwd, 'sweep.mjs'), `${sweep}await sweep();\nawait db.end();\n`);
    commit();
    edit('sweep.mjs', 'tip > 0', 'tip >= 1');

    const ended = await since('calls');

    expect(ended, ended.said).toMatchObject({ status: 0, selected: [expect.stringContaining('sweep')] });
  });

  test('selects the endpoints that give work to a changed worker', async () => {
    const services = { db: 'postgres', worker: [process.execPath, 'worker.mjs'] };
    const { cwd, edit, since, commit } = repository('traffic', { services });
    writeFileSync(join(cwd, 'worker.mjs'), `${sweep}setInterval(() => sweep().catch(() => {}), 200);\n`);
    commit();
    edit('worker.mjs', 'tip > 0', 'tip >= 1');

    const ended = await since('races', '--endpoint', TIP);

    expect(ended.selected, ended.said).toEqual([TIP]);
    expect(ended.said).not.toContain('every endpoint');
  });

  test('tests everything in each job after a change to a script of "before"', async () => {
    const before = [[process.execPath, 'prepare.mjs']];
    const { cwd, edit, since, commit } = repository('traffic', { before, reuse: true });
    writeFileSync(join(cwd, 'prepare.mjs'), 'const prepare = () => 1;\nprepare();\n');
    commit();
    edit('prepare.mjs', '1', '2');

    const ended = await since('calls', '--jobs', '2');

    expect(ended, ended.said).toMatchObject({ status: 0, selected: { length: 4 } });
  });

  test('tests everything where the server has no adapter', async () => {
    const { edit, since } = repository('traffic', {
      start: ['env', '-u', 'NODE_OPTIONS', process.execPath, 'app.mjs'],
    });
    edit(...lostTip);

    const ended = await since('races');

    expect(ended, ended.said).toMatchObject({ status: 1, selected: { length: 4 } });
    expect(ended.said).toContain('select every endpoint');
  });
});

test('--for observes the tests that follow the end of its time', withPostgres, async () => {
  const { edit, run } = repository('tests');
  edit(
    'orders.spec.mjs',
    "test('cancel'",
    "test('waits', () => new Promise((end) => setTimeout(end, 6000)));\ntest('cancel'",
  );

  const ended = await run('races', '--for', '5s');

  expect(ended.status, ended.said).toBe(0);
  expect(Object.keys(ended.endpoints)).toEqual(expect.arrayContaining([CREATE, TIP, CANCEL]));
  expect(Object.values(ended.endpoints)).toContain('partial');
  expect(ended.said).toContain('The observation has used up the time of --for');
});
