import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { launchBrowser, whyNoBrowser } from '../support/browser.ts';
import { unless } from '../support/needs.ts';
import { root } from '../workspaces.ts';
import { causesOf, ordersWith, project, withPostgres } from './run.ts';

vi.setConfig({ testTimeout: 300_000 });

const example = join(root, 'examples/race/chaos.yaml');

describe('on PostgreSQL', withPostgres, () => {
  test('the example overdraws a card, in a case that repeats alone and is drawn', unless(whyNoBrowser), async () => {
    const { run } = project(example);
    const first = await run('races/spend');

    expect(causesOf(first.details), first.said).toEqual(['both-accepted: cards']);
    expect(first.said).toMatch(/cards\.js:\d+ in spend\n.*select cents.*\n.*A reads here.*\n +11 │ .*update cards/);
    expect(first.said).toMatch(/one after the other .*cents 100 → 40\n +at the same time .*cents 100 → -20/);

    const { id } = first.details[0]!.cases!.find(({ outcome }) => outcome === 'failed')!;
    const again = await run('races/spend', '--case', id, '--verbose');
    expect(again.said).toMatch(/Cases of races\/spend.*\*\* released \*\* +│/s);
    expect(again).toMatchObject({ status: 1, details: [{ cases: [{ id, outcome: 'failed' }] }] });

    const browser = await launchBrowser();
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ viewport: { width: 390, height: 800 } });
    await page.goto(pathToFileURL(join(first.out, 'report.html')).href);
    expect(await page.locator('.sequence .is-fault').allInnerTexts()).toEqual(['held', 'released']);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
  });

  test('its twin holds in every case', async () => {
    const { status, said, details } = await project(example, { FIXED: '1' }).run(
      'races/spend',
      'calls/spend',
      'calls/start',
    );

    expect(status, said).toBe(0);
    expect(details.map(({ cases }) => [...new Set(cases!.map(({ outcome }) => outcome))])).toEqual([
      ['held'],
      ['held'],
      ['held'],
    ]);
  });

  test('--try prints the calls of each operation with their transaction', async () => {
    const { said } = await project(example).run('--try');

    expect(said).toContain(`Calls of spend:
  ┌ server → db: begin
  │ server → db: select cents from cards where id = ?
  │ server → db: update cards set cents = cents - ? where id = ?
  └ server → db: commit [update cards]  (durable)
`);
  });

  test('--quick finds a change in two commits, names the call with its line and its log, and stops there', async () => {
    const { said, details } = await project({ ...ordersWith('torn'), experiments: ['calls/order'] }).run('--quick');

    expect(causesOf(details), said).toEqual(['half-done: orders']);
    expect(said).toContain('server got an error from db for "insert into orders (product, name) values (?)"');
    expect(said).toMatch(
      /orders\.mjs:\d+ in order\n.*insert into orders.*\n.*\n.*update products.*\n.*committed, and stays/,
    );
    expect(JSON.stringify(details[0]!.checks)).toContain('Error: deadlock detected');
    expect(details[0]!.cases!.map(({ outcome }) => outcome)).toContain('skipped');
  });

  test('a migration in two steps fails calls/start', async () => {
    const { said, details } = await project(ordersWith('migration')).run('calls/start');

    expect(causesOf(details), said).toEqual(['broken-start: before']);
    expect(said).toMatch(/died after "create table products .*", before "create table orders/);
  });

  test('halt ends the cases, and leaves nothing', async () => {
    const { run, command, cwd } = project(ordersWith('leak'));
    const running = run('calls/order');
    const history = join(cwd, 'run-1/calls/order/history.jsonl');
    await expect.poll(() => readFileSync(history, 'utf8').includes('"event":"case"'), { timeout: 120_000 }).toBe(true);
    await command('halt');
    const { details, said } = await running;

    expect(said).toContain('calls/order: cut short');
    expect(details[0]).toMatchObject({
      residue: [],
      cases: expect.arrayContaining([expect.objectContaining({ outcome: 'skipped' })]),
    });
  });

  test.each([
    [
      { safety: { protectedNodes: ['db'] } },
      ['races/order'],
      'not runnable: Its cases may affect every node, and the rules protect db',
    ],
    [{ blastRadius: 0.5 }, ['calls/start'], 'not runnable: "calls/start" affects 2 of 2 nodes'],
    [{}, ['races', '--case', 'abc'], '--case belongs to one experiment'],
    [{}, ['races', '--shard', '2/2', '--seed', '1'], 'Would run 1 experiment'],
  ])('with %j the plan of %j says: %s', async (keys, words, line) => {
    expect((await project({ ...ordersWith(''), ...keys }).run(...words, '--dry-run')).said).toContain(line);
  });

  test('a file that does not name the suites keeps its experiments', async () => {
    const { said } = await project(ordersWith('')).run('--dry-run');

    expect(said).toContain('app/db-down');
    expect(said).not.toMatch(/^(races|calls)\//m);
  });
});
