import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { beforeAll, expect, test, vi } from 'vitest';
import { deployment, notes } from './manifests.ts';
import { listOf, patiently, single, testNamespace } from './namespace.ts';

vi.setConfig({ testTimeout: 600_000 });

const job = 'job --image localhost/bed/qflow-chaos:1';

beforeAll(async () => void (await promisify(execFile)('bash', ['.ci/beds/parts/tool-image.sh'])), 600_000);

async function logsOf(name: string, kubectl: (line: string) => Promise<string>): Promise<string> {
  const conditions = () => kubectl(`get job ${name} --output=jsonpath={.status.conditions[*].type}`);
  await expect.poll(conditions, { timeout: 400_000, interval: 2_000 }).toMatch(/Complete|Failed/);
  return kubectl(`logs --selector=job-name=${name} --tail=-1`);
}

test('four shards of an Indexed Job give the verdicts and fingerprints of the unsplit range', async () => {
  const { chaos, kubectl, read } = await testNamespace();
  const range = 'run nodes/leader-failure --env simulation --seeds 1..10 --jobs 1';
  await kubectl('create -f -', (await chaos(`${job} --shards 4 ${range}`)).out);
  const logs = await logsOf('qflow-chaos', kubectl);

  const merged = await chaos('merge - --out merged', logs);
  const whole = await chaos(`${range} --out whole`);

  expect(merged.code, merged.error + logs).toBe(whole.code);
  const { verdicts, fingerprint } = read('whole/seeds.json');
  expect(fingerprint).toMatch(/^\w+$/);
  expect(read('merged/seeds.json')).toMatchObject({ verdicts, fingerprint });
});

test.each(['attaches', 'deploys'])(
  'a printed CronJob %s with its own account, and its log holds the result',
  async (mode) => {
    const { describe, write, chaos, kubectl, name } = await testNamespace(mode === 'attaches' ? deployment('web') : []);
    write('web.json', listOf(deployment('web')));
    const cluster = { sidecarImage: undefined, ...(mode === 'deploys' ? { manifests: 'web.json' } : {}) };
    describe(notes, { cluster, experiments: [single('partition', 'partition')] });
    const printed = await chaos(
      `${job} --name ${name} --namespace ${name} --schedule @yearly run one --config chaos.json`,
    );
    await kubectl('create -f -', printed.out);

    await kubectl(`create job now --from=cronjob/${name}`);
    const logs = await logsOf('now', kubectl);

    await kubectl('delete -f -', printed.out);
    expect((await chaos('merge - --out merged', logs)).code, logs).toBe(0);
  },
);

test('plans over 1,000 pods', async () => {
  const pod = { schedulerName: 'none' };
  const names = ['web', ...Array.from({ length: 19 }, (_, index) => `api${index}`)];
  const { describe, run, kubectl } = await testNamespace(
    names.flatMap((name) => deployment(name, { replicas: 50, pod })),
  );
  describe(notes);
  await expect
    .poll(async () => (await kubectl('get pods --no-headers')).split('\n').length, { ...patiently, interval: 5_000 })
    .toBe(1_000);

  const beganMs = performance.now();
  const { code, out } = await run('--dry-run').ended;

  console.info(`The plan took ${Math.round(performance.now() - beganMs)} ms.`);
  expect({ code, out }).toMatchObject({ code: 0, out: expect.stringContaining('1000 pods') });
});
