import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { main } from '../../packages/chaos/command/src/command.ts';
import { withPostgres } from '../calls/run.ts';

const directory = mkdtempSync(join(tmpdir(), 'quick-'));
afterAll(() => rmSync(directory, { recursive: true }));

writeFileSync(
  join(directory, 'server.mjs'),
  `import { createServer } from 'node:http';
  const [port, store] = process.argv.slice(2);
  createServer(async (request, response) => {
    const reached = store === undefined || (await fetch(store).then((found) => found.text(), () => undefined));
    response.writeHead(reached ? 200 : 503).end('hello');
  }).listen(port, '127.0.0.1');`,
);
/** By its name `db` is the better guess, but the requests reach `ledger` alone. */
const target = `target:
  start: node server.mjs {port} {ledger}
  env: { UNUSED: '{db}' }
  services: { db: 'node server.mjs {port}', ledger: 'node server.mjs {port}' }
  read: GET /
`;

/** Interrupts a real run once it has chosen its experiments. */
async function quick(file: string, ...flags: string[]): Promise<string> {
  writeFileSync(join(directory, 'chaos.yaml'), file);
  let said = '';
  let interrupt = (): void => undefined;
  function hear(text: string): void {
    said += text;
    if (text.startsWith('Quick set')) interrupt();
  }
  await main(['run', '--quick', '--config', 'chaos.yaml', ...flags], {
    environment: { ...process.env, XDG_STATE_HOME: join(directory, 'state') },
    workingDirectory: directory,
    colors: false,
    columns: () => undefined,
    out: hear,
    error: hear,
    onSignal(heard) {
      interrupt = () => heard('SIGINT');
      return () => undefined;
    },
  });
  return said;
}

test("a plan guesses, and a run follows its trial's traffic and names the services without a fault", async () => {
  expect(await quick(target, '--dry-run')).toMatch(/is a first guess.*app\/db-down.*app\/ledger-down/s);

  const said = await quick(target);

  expect(said).toContain("by the trial's traffic: app/ledger-down, app/server-stopped, app/server-killed, app/ledger-");
  expect(said).toMatch(/These services got no fault: server, db, ledger\.\n$/);
});

test("the file's experiments are the only candidates, and the next best replaces one that cannot run", async () => {
  const listed = await quick(`${target}experiments: [app/db-slow, app/server-killed]`, '--dry-run');
  const guarded = await quick(`${target}safety: { protectedNodes: [server] }`, '--dry-run');

  expect(listed.match(/^app\/\S+/gm)).toEqual(['app/server-killed', 'app/db-slow']);
  expect(guarded.match(/^app\/\S+/gm)).toHaveLength(4);
  expect(guarded).not.toMatch(/^app\/server|not runnable/m);
});

test('races, calls and two stores leave a place for the server', withPostgres, async () => {
  const file = `target:
  start: node server.mjs {port}
  env: { DB: '{db}', ARCHIVE: '{archive}' }
  services: { db: postgres, archive: postgres }
  write: POST /notes {value}
  read: GET /notes/{write.id}
experiments: [app, races, calls]
`;

  expect((await quick(file, '--dry-run')).match(/^(app|races|calls)\/\S+/gm)).toEqual([
    'races/write',
    'calls/write',
    'app/db-down',
    'app/archive-down',
    'app/server-stopped',
  ]);
});

test('a file without a read gets races and calls by default', withPostgres, async () => {
  const file = `target: { start: 'node server.mjs {port} {db}', services: { db: postgres }, write: POST /notes }`;

  expect((await quick(file, '--dry-run')).match(/^(app|races|calls)\/\S+/gm)).toEqual([
    'races/write',
    'calls/write',
    'calls/start',
  ]);
});
