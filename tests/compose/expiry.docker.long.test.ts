import { readdirSync, rmSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { shop, withFaults, workspace } from './workspace.ts';

vi.setConfig({ testTimeout: 300_000 });

const attached = { ...shop, compose: { project: 'shop' } };
/** The bound that the page promises. */
const promised = { timeout: 15_000, interval: 200 };

/** Resolves once a fault of one minute is verified on the store. */
async function during(fault: string | object, target: object = attached) {
  const place = workspace('shop');
  const { docker, path, read, inventory } = place;
  place.up();
  const limits = () =>
    docker(
      'inspect',
      '--format={{.HostConfig.Memory}} {{.HostConfig.MemorySwap}} {{.HostConfig.NanoCpus}}',
      'shop-store',
    );
  const before = [inventory(), limits()];
  const run = place.startRun(withFaults(target, 'store', 60, fault), '--verbose');
  const exit = () => run.child.exitCode ?? run.child.signalCode;
  await vi.waitFor(() => exit() ?? expect(run.output()).toContain(': verified'), 200_000);
  expect(exit(), run.output()).toBeNull();

  const records = readdirSync(path('state/qflow-chaos/runs')).filter((name) => name.endsWith('.json'));
  const pids = [
    ...records.map((name) => JSON.parse(read(`state/qflow-chaos/runs/${name}`)).watchdog.pid),
    run.child.pid,
  ];
  return {
    ...place,
    running: run,
    signalBoth(signal: NodeJS.Signals): void {
      for (const pid of pids) process.kill(pid, signal);
    },
    killHelpers: (role: string) =>
      docker('kill', ...docker('ps', '-q', `--filter=label=qflow-chaos.role=${role}`).split('\n')),
    expectRestored: () => expect([inventory(), limits()]).toEqual(before),
  };
}

async function expectServing(): Promise<void> {
  const response = await fetch('http://127.0.0.1:18080/notes/0', { signal: AbortSignal.timeout(1_000) });
  expect(await response.text()).toBe('a note of the owner');
}

test.for([
  ...['crash', 'terminate', 'pause', 'slow', 'exhaust-cpu', 'little-memory'],
  ...['partition', 'reset-links', 'stall-links', 'lose-responses'],
  { 'packet-loss': { share: 0.9 } },
  { latency: { delayMs: 1_000 } },
  { bandwidth: { bytesPerSecond: 1_000 } },
])('an attached project serves again after SIGKILL of tool and watchdog during %j', async (fault, { annotate }) => {
  const { signalBoth, expectRestored, docker } = await during(fault);
  signalBoth('SIGKILL');
  const killedMs = performance.now();

  await vi.waitFor(() => expectServing().then(expectRestored), promised);
  await annotate(`restored after ${Math.round(performance.now() - killedMs)} ms`);
  const inNetwork = [
    'run',
    '--rm',
    '--network=container:shop-web_app-1',
    '--cap-add=NET_ADMIN',
    'localhost/bed/tools:1',
  ];
  expect(docker(...inNetwork, 'sh', '-c', 'nft list tables; ip link')).not.toContain('qflow');
});

test.each(['pause', 'partition'])(
  'a %s ends when tool and watchdog fall silent, and that run does not pass',
  async (fault) => {
    const { signalBoth, expectRestored, running, results } = await during(fault);
    signalBoth('SIGSTOP');
    await vi.waitFor(() => expectServing().then(expectRestored), promised).finally(() => signalBoth('SIGCONT'));

    const { output } = await running.ended;
    expect(results()[0]!.verdict, output).toMatch(/inconclusive|aborted/);
  },
);

test.each(['partition', 'stall-links'])('the kernel ends a %s whose sidecars are killed too', async (fault) => {
  const { signalBoth, killHelpers } = await during(fault);
  signalBoth('SIGSTOP');
  killHelpers('sidecar');
  signalBoth('SIGKILL');

  await expect(expectServing()).rejects.toThrow();
  await vi.waitFor(expectServing, promised);
});

test.each([
  ['an attached project', attached],
  ['a project of the run', shop],
])('recover finds by label what is left of %s when the keeper is killed too', async (_, target) => {
  const { signalBoth, killHelpers, expectRestored, tool, path } = await during('pause', target);
  expect((await tool('recover', '--env', 'docker')).output).toContain('runs now, left alone');
  signalBoth('SIGSTOP');
  killHelpers('keeper');
  signalBoth('SIGKILL');
  rmSync(path('state'), { recursive: true });

  expect(await tool('recover', '--env', 'docker', '--check')).toMatchObject({ code: 5 });
  expect(await tool('recover', '--env', 'docker')).toMatchObject({ code: 0 });
  expectRestored();
});

test('the watchdog removes the project of a killed tool', async () => {
  const { running, expectRestored } = await during('pause', shop);
  running.child.kill('SIGKILL');
  await vi.waitFor(expectRestored, { timeout: 60_000, interval: 500 });
});

test('an attached container that crashes of a fault runs again in the end', async () => {
  const { up, run, read, write, results } = workspace('shop');
  write('web.env', `${read('web.env')}BUG=crash\n`);
  write('compose.override.yaml', { services: { web_app: { restart: 'no' } } });
  up();
  const { output } = await run({ target: attached }, 'app/store-down');

  expect(results(), output).toMatchObject([{ verdict: 'fail', reason: expect.stringContaining('exit code 1') }]);
  await vi.waitFor(expectServing, promised);
});

test('a fault that could not be undone on an attached project is not runnable', async () => {
  const { up, run, docker } = workspace('shop');
  up();
  const worker = docker('compose', 'run', '--rm', '--detach', 'worker');
  onTestFinished(() => void docker('rm', '--force', worker));

  expect((await run(withFaults(attached, 'worker', 1, 'crash'))).output).toContain('worker was started with --rm');
  expect((await run(withFaults(attached, 'web-app', 1, 'little-memory'))).output).toContain(
    'web-app has no memory limit',
  );
});
