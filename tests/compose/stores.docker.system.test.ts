// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose writes its variables so.
import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { copyOf } from '../adapters/project.ts';
import { asOrdinaryUser, cardsOn, containers, provideImage, volumes, withoutPostgres } from './store-images.ts';

const timeout = 300_000;
const failing = { status: 1, endpoints: { 'POST /spend': 'failed' } };

test('without PostgreSQL, an ordinary user finds the bug on the usual image, and its fix passes', {
  timeout,
}, async () => {
  provideImage('postgres', 'postgres:17');
  const launcher = [...withoutPostgres, ...asOrdinaryUser];

  const buggy = await copyOf({ ...cardsOn('postgres'), launcher }).run('races');
  const fixed = await copyOf({ ...cardsOn('postgres', { FIXED: '1' }), launcher }).run('races');

  expect(buggy, buggy.said).toMatchObject(failing);
  expect(buggy.said).toContain('runs in Docker, from postgres:17, since it is not installed');
  expect(fixed, fixed.said).toMatchObject({ status: 0, endpoints: { 'POST /spend': 'passed' } });
  expect([...containers(), ...volumes()]).toEqual([]);
});

test('an extension that the installed server lacks comes from the image of the Compose file', { timeout }, async () => {
  provideImage('postgres', 'pgvector/pgvector:pg15');
  const { stores: _, ...project } = cardsOn('postgres', { EXTENSION: 'vector' });
  const { cwd, run, again } = copyOf({ ...project, command: [] });
  writeFileSync(join(cwd, 'chaos.yaml'), 'target: { services: { db: postgres }, tests: node --test }');
  writeFileSync(join(cwd, 'compose.yaml'), 'services: { db: { image: "pgvector/pgvector:${PG:-pg16}" } }');
  writeFileSync(join(cwd, '.env'), 'PG=pg15');

  const ran = await run('races');

  expect(ran, ran.said).toMatchObject(failing);
  expect(ran.said).toContain('from pgvector/pgvector:pg15, since the installed server lacks the extension vector');
  expect(again(ran.failures[0]!.id)).toMatchObject({ status: 1, said: expect.stringContaining('runs in Docker') });
  expect(containers()).toEqual([]);
});

test('the store has a port on loopback and a volume, and the watchdog removes both after a kill', {
  timeout,
}, async () => {
  provideImage('postgres', 'postgres:15');
  const { start, cwd } = copyOf({
    ...cardsOn('postgres'),
    stores: 'postgres=postgres:15',
    command: ['sh', '-c', 'touch begun; sleep 300'],
  });
  const { child } = start();
  await expect.poll(() => existsSync(join(cwd, 'begun')), { timeout }).toBe(true);

  const format = '--format={{.Networks}} {{.Ports}} {{.Mounts}}';
  const shown = execFileSync('docker', ['ps', '--no-trunc', format], { encoding: 'utf8' });
  expect(shown).toMatch(new RegExp(`^bridge 127\\.0\\.0\\.1:(\\d+)->\\1/tcp ${volumes()}\\n$`));
  expect(volumes()).toHaveLength(1);
  expect(containers()).toEqual(['postgres:15 running']);
  child.kill('SIGKILL');

  await expect.poll(() => [...containers(), ...volumes()], { timeout: 60_000 }).toEqual([]);
});

test('an image runs on the platform of the Compose file, or not at all', { timeout }, async () => {
  provideImage('postgres', 'localhost/postgres:15');
  const own = execFileSync('docker', ['version', '--format=linux/{{.Server.Arch}}'], { encoding: 'utf8' }).trim();
  const { cwd, run } = copyOf({ ...cardsOn('postgres'), stores: 'postgres=localhost/postgres:15' });
  const tryOn = (platform: string) => {
    writeFileSync(
      join(cwd, 'compose.yaml'),
      `services: { db: { image: "localhost/postgres:15", platform: ${platform} } }`,
    );
    return run('--try');
  };

  const fitting = await tryOn(own);
  const foreign = await tryOn('linux/s390x');

  expect(fitting.status, fitting.said).toBe(0);
  expect(foreign).toMatchObject({ status: 2, said: expect.stringContaining('cannot be pulled for linux/s390x') });
});

test('with neither a server nor an engine, one line tells how to install the server', { timeout }, async () => {
  const project = cardsOn('postgres', { DOCKER_HOST: 'unix:///run/none.sock' });

  const { status, said } = await copyOf({ ...project, launcher: withoutPostgres }).run();

  expect(status).toBe(2);
  expect(said).toMatch(
    /^qflow-chaos: postgres is not installed; .*apt-get install postgresql.* the Docker engine cannot be used .*\n$/,
  );
});

test('an image without the server is refused in one line', { timeout }, async () => {
  const { status, said } = await copyOf({ ...cardsOn('postgres'), stores: 'postgres=localhost/bed/tools:1' }).run();

  expect(status).toBe(2);
  expect(said).toMatch(/^qflow-chaos: .* has no program postgres in its PATH\n$/);
});
