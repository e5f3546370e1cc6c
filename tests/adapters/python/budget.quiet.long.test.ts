import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { copyOf } from '../project.ts';
import { project } from './environments.ts';

vi.setConfig({ testTimeout: 900_000 });

const nameOf = (room: string): string => `POST /${room}/bookings`;

/** Each run gets the records of the earlier ones, as from the cache of CI. */
async function hotel(rooms: number, BUG = '') {
  const copy = copyOf(await project('budget', 'newest', 'pytest', 'postgres', { ROOMS: String(rooms), BUG }));
  let runs = 0;
  async function run(...flags: readonly string[]) {
    const ended = await copy.run(...flags);
    cpSync(join(ended.out, 'history'), join(ended.out, `../run-${++runs + 1}/history`), { recursive: true });
    return ended;
  }
  return { ...copy, run };
}

test('runs of 30 s add up to all of 40 endpoints, and find the bug of the last', async () => {
  const { run } = await hotel(40, 'room40');
  const tested = new Set<string>();
  const statuses = [];

  while (tested.size < 40 && statuses.length < 20) {
    const { status, result } = await run('--for', '30s');
    statuses.push(status);
    for (const { name, paths = [] } of result!.endpoints!)
      if (paths.some(({ outcome, extent }) => outcome !== 'skipped' && extent === undefined)) tested.add(name);
  }

  expect(tested.size).toBe(40);
  // Once found, the bug fails every later run.
  expect(statuses.join('')).toMatch(/^0*1+$/);
});

test('after a full run, only an endpoint that runs a changed function gets its best cases first', async () => {
  const { cwd, run } = await hotel(2);
  const source = join(cwd, 'hotel.py');
  const sound = readFileSync(source, 'utf8');
  const withView = (body: string): string => `${sound}
def last(room):
    ${body}

app.view_functions["room02"] = last
`;
  const git = (...words: string[]) =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...words], { cwd });
  writeFileSync(source, withView('return book(room)'));
  git('init', '--quiet');
  git('add', '.');
  git('commit', '--quiet', '--message', 'Open the hotel');
  await run();

  writeFileSync(source, withView('return book(room.lower())'));
  const { said } = await run('--for', '5m', '--verbose');

  expect(said.match(/^\[best cases .*/gm), said).toEqual([expect.stringContaining(nameOf('room02'))]);
});

test('a bug is shown with its line while the run goes on, and Ctrl-C keeps it', async () => {
  const { start } = await hotel(20, 'room01');
  const { child, ended, said } = start();

  await vi.waitFor(() => expect(said()).toMatch(/^Found: .*room01.*\(hotel\.py:\d+\)$/m), 300_000);
  child.kill('SIGINT');
  const { status, failures, endpoints } = await ended;

  expect(status).toBe(130);
  expect(endpoints[nameOf('room20')]).toBe('cut-short');
  expect(failures[0]?.places?.[0]).toMatchObject({ file: 'hotel.py', function: 'book' });
});
