import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { serverVariables } from '@qflow/adapters';
import { afterAll, expect, test } from 'vitest';

const directory = mkdtempSync(join(tmpdir(), 'launch-'));
afterAll(() => rmSync(directory, { recursive: true }));
const stacksFile = join(directory, 'stacks.jsonl');
writeFileSync(stacksFile, '');
writeFileSync(join(directory, 'entry.sh'), 'exec gosu app node server.js');
for (const name of ['packaged', 'python3.15']) {
  writeFileSync(join(directory, name), '', { mode: 0o755 });
  truncateSync(join(directory, name), 50 * 2 ** 20);
}

const variablesOf = ([executable = '', ...words]: readonly string[], environment = {}) =>
  serverVariables({ directory, stacksFile }, { executable, arguments: words, environment, directory });

const run = (...words: string[]) =>
  spawnSync(process.execPath, words, { env: variablesOf(['node']), encoding: 'utf8', timeout: 60_000 });

test("a server keeps the user's variables", () => {
  expect(variablesOf([process.execPath, 'a.js'], { NODE_OPTIONS: '--no-warnings', PYTHONPATH: 'src' })).toMatchObject({
    NODE_OPTIONS: expect.stringMatching(/node\.cjs" --no-warnings$/),
    PYTHONPATH: expect.stringMatching(/python:src$/),
  });
});

test.each(['setpriv --reuid=1 node a.js', 'node --permission a.js', 'sh entry.sh', './packaged'])(
  '"%s" gets no file that it might be unable to load',
  (command) => {
    expect(variablesOf(command.split(' '))).not.toHaveProperty('NODE_OPTIONS');
  },
);

test.each(['./python3.15 serve.py', 'node server.js ./python3.15'])(
  'a large Python in "%s" is no packaged program',
  (command) => {
    expect(variablesOf(command.split(' '))).toHaveProperty('NODE_OPTIONS');
  },
);

test('a service can turn the adapters off', () => {
  expect(variablesOf(['node'], { QFLOW_CHAOS_ADAPTER: 'off' })).toEqual({});
});

test('a child with the permission model starts, as in the script of npm start', () => {
  const flag = process.allowedNodeEnvironmentFlags.has('--permission') ? '--permission' : '--experimental-permission';
  const script = `child_process.spawn('"' + process.execPath + '" ${flag} -p 1+1', { shell: true, stdio: 'inherit' })`;

  expect(run('-e', script).stdout).toBe('2\n');
});

test.each(['--no-warnings', '--frozen-intrinsics'])(
  'with %s a process prints nothing more in a probe, and ends',
  (flag) => {
    const script = `const server = net.createServer((peer) => peer.resume().end('-READONLY no\\r\\n')).listen(0, '127.0.0.1', () => {
    const socket = net.connect(server.address().port, '127.0.0.1', () => socket.write('SET'));
    socket.on('end', () => server.close()).pipe(process.stdout);
  })`;

    expect(run('--no-warnings', flag, '-e', script)).toMatchObject({
      status: 0,
      stdout: '-READONLY no\r\n',
      stderr: '',
    });
  },
);
