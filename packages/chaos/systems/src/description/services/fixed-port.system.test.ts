import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { promisify } from 'node:util';
import { namespaces, processes } from '@qflow/environments';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { unless } from '../../../../../../tests/support/needs.ts';
import { presets } from '../../presets/catalogue.ts';
import { redis } from '../../presets/redis/redis.ts';
import { freePorts, isFree } from '../../system/ports.ts';
import { whyMissing } from '../../system/program.ts';
import { deployedWith } from '../../testing/deployed-services.ts';
import { whyNotHere } from '../../testing/verdict.ts';

vi.setConfig({ testTimeout: 60_000 });

const noNamespaces = await whyNotHere(redis(), namespaces());

/** `before`, the server and a worker each count once, from a child process. */
async function counting(environment = processes) {
  const port = await freePorts(1);
  const count = `redis-cli -p ${port} incr visits`;
  const services = { cache: { preset: 'redis', port }, jobs: ['sh', '-c', `${count}; sleep 600`] };
  const start = ['sh', '-c', `${count}; node server.cjs`];
  const deployed = await deployedWith({ before: count, start, services }, environment);
  const visits = async () =>
    Number((await promisify(execFile)('redis-cli', ['-p', `${port}`, 'get', 'visits'])).stdout);
  await expect.poll(visits, { timeout: 30_000 }).toBe(3);
  return { ...deployed, port, visits };
}

describe('the fixed port of a preset', unless(whyMissing(presets.redis.program())), () => {
  test('leads each caller over its own link and others over none, outlasts a restart, and is freed', async () => {
    const { cluster, node, urlOf, port, visits } = await counting();
    const callsOf = async (caller: string) => (await cluster.links!.calls!.log(caller, 'cache')).length;

    expect([await callsOf('server'), await callsOf('jobs')]).toEqual([1, 1]);
    expect(urlOf('cache')).not.toContain(`:${port}`);

    await cluster.processes!.kill(node('cache'));
    await cluster.processes!.start(node('cache'));
    expect(await visits()).toBe(3);

    await cluster.firstStart!.run(0, new AbortController().signal);
    expect(await callsOf('server')).toBe(2);

    await cluster.stop();
    expect(await isFree(port)).toBe(true);
  });

  test('is reached from inside and outside the namespaces', unless(noNamespaces), async () => {
    await counting(namespaces);
  });

  test('is refused where another program listens, which gets no connection', async () => {
    const [port, onConnection] = [await freePorts(1), vi.fn()];
    const other = createServer(onConnection).listen(port, '127.0.0.1');
    onTestFinished(() => void other.close());
    await once(other, 'listening');

    await expect(deployedWith({ services: { cache: { preset: 'redis', port } } })).rejects.toThrow(
      `port ${port} of cache is taken by another program`,
    );
    expect(onConnection).not.toHaveBeenCalled();
  });
});
