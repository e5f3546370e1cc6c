import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { identityOf, stateOf, tagWrapper } from '@qflow/host';
import { afterAll, describe, expect, test } from 'vitest';
import { needs } from '../../../../../../tests/support/needs.ts';
import { Logs } from '../logs.ts';
import { processRuntime } from './process-runtime.ts';

const place = mkdtempSync(join(tmpdir(), 'runtime-'));
const runtime = processRuntime({ mark: place, size: 1 });
afterAll(async () => {
  await runtime.killAll();
  rmSync(place, { recursive: true });
});

/** Without variables, as after a process title. */
const workerCommand = `env -i /bin/sh -c 'echo $$; exec /bin/sleep 120'`;
const daemon = `setsid --fork ${workerCommand}`;

async function started(script: string) {
  let output = '';
  const instance = await runtime.start({
    node: { name: 'n1', index: 0 },
    command: { executable: 'sh', arguments: ['-c', script], environment: {} },
    output: new Logs(place).open('n1'),
    onOutput: (text) => {
      output += text;
    },
  });
  await expect.poll(() => output, { timeout: 10_000 }).toContain('\n');
  return { instance, worker: identityOf(Number(output))! };
}

describe('the process runtime', needs(tagWrapper('1').length > 0, 'prlimit: apt-get install util-linux'), () => {
  test.each([
    ['a child in a session of its own', `setsid ${workerCommand} & wait`],
    ['a daemon that closes its descriptors', `${daemon} 3<&-`],
    ['a daemon whose limits were reset', `prlimit --locks=unlimited ${daemon}`],
    ['a daemon beside its launcher', `${daemon}; sleep 120`],
  ])('pauses, resumes and kills %s, and spares that of another node', async (_, script) => {
    const [{ instance, worker }, other] = await Promise.all([started(script), started(script)]);
    const steps = [
      ['SIGSTOP', 'paused'],
      ['SIGCONT', 'running'],
      ['SIGKILL', 'gone'],
    ] as const;

    for (const [signal, state] of steps) {
      await instance.signal(signal);
      await instance.until(state);
      await expect.poll(() => stateOf(worker)).toBe(state);
      expect(stateOf(other.worker)).toBe('running');
    }
  });

  test('does not call a node paused while its child runs', async () => {
    const { instance, worker } = await started(`setsid ${workerCommand} & wait`);
    await instance.signal('SIGSTOP');
    await instance.until('paused');
    process.kill(worker.pid, 'SIGCONT');

    await expect.poll(() => instance.state()).toBe('running');
  });

  test('reports the crash of a server whose worker outlives it', async () => {
    const { instance, worker } = await started(`trap 'exit 3' USR1; setsid ${workerCommand} & wait`);
    process.kill(instance.identity.pid, 'SIGUSR1');

    expect(await instance.exited).toEqual({ exitCode: 3, signal: null });
    expect([instance.isEndRequested(), stateOf(worker)]).toEqual([false, 'gone']);
  });

  test('keeps a process without any tag that it has seen beside its parent', async () => {
    const script = `trap 'exit 0' USR1; prlimit --locks=unlimited setsid ${workerCommand} 3<&- & wait`;
    const { instance, worker } = await started(script);
    expect(instance.strays()).toMatchObject([{ undo: 'processes.end', process: worker }]);
    process.kill(instance.identity.pid, 'SIGUSR1');
    await expect.poll(() => identityOf(instance.identity.pid)).toBeNull();

    await instance.signal('SIGKILL');
    await instance.exited;
    expect(stateOf(worker)).toBe('gone');
  });

  test('finds and kills a daemon by the mark alone', async () => {
    const { worker } = await started(daemon);
    const later = processRuntime({ mark: place, size: 1 });
    expect((await later.leftovers()).map(({ remedy }) => remedy)).toContain(`kill -KILL ${worker.pid}`);

    await later.killAll();
    expect(stateOf(worker)).toBe('gone');
  });
});
