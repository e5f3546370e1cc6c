import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  contextOf,
  entryFile,
  findLeftovers,
  findProgram,
  identityOf,
  programOf,
  readRunRecords,
  recover,
  signal,
} from '@qflow/host';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { needs } from '../../../../../../tests/support/needs.ts';

/** Attaches and kills the service. It restores it at the end of its input. */
const framework = `
  const { processes, openUndoJournal } = await import(${JSON.stringify(entryFile(import.meta.url, 'index.js'))});
  const { liveHistory } = await import(${JSON.stringify(entryFile(import.meta.url, 'compliance/live-history.js'))});
  const [place, pid] = process.argv.slice(1);
  const start = { executable: 'sh', arguments: ['service.sh'], environment: { ADDED: 'by env' }, directory: place };
  const attach = () => ({ pid: Number(pid), pidFile: place + '/pid', endpoint: 'none', start });
  const target = { name: 'service', tolerance: () => 1, attached: { nodes: 1 }, prepare: async () => ({ attach }) };
  const journal = await openUndoJournal(place + '/undo.jsonl');
  const cluster = await processes({ state: place + '/state' }).deploy({
    target, size: 1, seed: 1, runId: 'test', directory: place + '/run', undoJournal: journal.path, history: liveHistory(),
  });
  await journal.write({ entry: 'registered', id: 1, undo: { undo: 'processes.start', node: 'n1' } });
  await cluster.processes.kill(cluster.nodes[0]);
  console.log('killed');
  process.stdin.resume().on('end', () => cluster.stop().then(() => journal.close()));
`;

const asNobody = process.geteuid?.() === 0 ? 'setpriv --reuid=65534 --regid=65534 --groups=5,6' : '';
const patiently = { timeout: 20_000 };
let place: string;
const textOf = (name: string): string => readFileSync(join(place, name), 'utf8');
const pid = (): number => Number(textOf('pid'));

async function killedService(redirection: string) {
  const line = `umask 027; ulimit -Sn 333; { echo $BASHPID >pid; exec ${asNobody} sh service.sh 2>&1; } ${redirection} &`;
  const env = { PATH: '/usr/bin:/bin', TOKEN: 'hunter2 "$x"' };
  await once(spawn('bash', ['-c', line], { cwd: place, env, stdio: 'ignore' }), 'exit');
  await expect.poll(() => programOf(pid()), patiently).toBe('sleep');
  const before = contextOf(pid());
  const words = ['--input-type=module', '-e', framework, place, String(pid())];
  const run = spawn(process.execPath, words, { stdio: ['pipe', 'pipe', 'inherit'] });
  await once(run.stdout, 'data');
  return { before, run };
}

describe(
  'a running service',
  needs(findProgram('setpriv') !== undefined, 'setpriv: apt-get install util-linux'),
  () => {
    beforeEach(() => {
      place = realpathSync(mkdtempSync(join(tmpdir(), 'restart-')));
      chmodSync(place, 0o755);
      writeFileSync(join(place, 'service.sh'), 'echo started; exec sleep 120');
    });
    afterEach(() => {
      const service = identityOf(pid());
      if (service !== null) signal(service, 'SIGKILL');
      rmSync(place, { recursive: true, maxRetries: 3 });
    });

    test.each(['the run', 'the watchdog', 'recover'])('is restarted as it ran by %s', async (restarter) => {
      const { before, run } = await killedService('>>log');
      const state = join(place, 'state');
      if (restarter === 'recover') signal(readRunRecords(state)[0]!.record!.watchdog, 'SIGKILL');
      if (restarter === 'the run') run.stdin.end();
      else run.kill('SIGKILL');
      await once(run, 'exit');
      if (restarter === 'recover') expect((await recover(findLeftovers(state).leftovers[0]!)).left).toEqual([]);

      await expect.poll(() => readdirSync(join(state, 'runs')), patiently).toEqual([]);
      await expect.poll(() => programOf(pid()), patiently).toBe('sleep');
      expect(contextOf(pid())).toMatchObject({ ...before, variables: { TOKEN: 'hunter2 "$x"', ADDED: 'by env' } });
      expect(textOf('log')).toBe('started\nstarted\n');
      expect(textOf('run/processes.jsonl')).not.toMatch(/hunter2|by env/);
    });

    test('keeps the pipe of its output', async () => {
      const { run } = await killedService('| cat >log');
      run.stdin.end();
      await once(run, 'exit');

      await expect.poll(() => textOf('log'), patiently).toBe('started\nstarted\n');
    });
  },
);
