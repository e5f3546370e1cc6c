import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { identityOf } from '@qflow/host';
import { describe, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { root } from '../workspaces.ts';
import { project, withPostgres } from './run.ts';

vi.setConfig({ testTimeout: 600_000 });

const directory = join(root, 'examples/traffic');
const { target } = parse(readFileSync(join(directory, 'chaos.yaml'), 'utf8'));
const baseline = ['--baseline', 'known.yaml'];

/** The example, with one more command. By default that sends a request which never succeeds. */
function cards(script = `fetch(process.env.BASE_URL + '/refunds', { method: 'POST' })`) {
  const variables = { FIXED: '0' };
  const traffic = {
    ...target.traffic,
    run: [
      ['node', 'e2e.js'],
      ['node', '-e', script],
    ],
  };
  const place = project({ target: { ...target, directory, traffic, restarts: false } }, variables);
  return { ...place, variables, known: () => parse(readFileSync(join(place.cwd, 'known.yaml'), 'utf8')) };
}

describe('the coverage of recorded traffic', withPostgres, () => {
  test('the baseline file accepts an untested endpoint, and loses a finding only once its endpoint has run', async () => {
    const { run, variables, known } = cards();
    expect(await run(...baseline, '--update-baseline')).toMatchObject({ status: 0 });
    expect(known()).toMatchObject({
      findings: [{ experiments: ['calls/traffic', 'races/traffic'], endpoints: ['POST /cards/*/spend'] }],
      untested: [{ endpoint: 'POST /refunds', cause: 'never-succeeded' }],
    });

    variables.FIXED = '1';
    expect(await run('--quick')).toMatchObject({ status: 3, said: expect.stringContaining('fix: Add a test') });
    expect(await run(...baseline, '--endpoint', 'POST /refunds')).toMatchObject({ status: 3 });
    expect(await run('--endpoint', 'POST /crads', '--jobs', '2')).toMatchObject({ status: 3 });
    await run(...baseline, '--update-baseline', '--endpoint', 'POST /cards');
    expect(known()).toMatchObject({ findings: [{}], untested: [{}] });
    expect(await run(...baseline, '--jobs', '2')).toMatchObject({
      status: 0,
      said: expect.stringContaining('is fixed'),
    });
  });

  test('shards divide the endpoints, and an empty one passes', async () => {
    const { run, command } = cards();
    const shards = [];
    for (const index of [1, 2, 3, 4]) shards.push(await run('--shard', `${index}/4`, '--seed', '1'));
    const outs = shards.map(({ out }) => out);

    expect(
      shards.find(({ endpoints }) => Object.values(endpoints).every((one) => one === 'not-selected'))?.status,
    ).toBe(0);
    expect(await command('merge', ...outs, '--out', 'all')).toMatchObject({
      status: 1,
      said: expect.stringContaining('Failed: 1 wrong data · 2 of 3 endpoints tested'),
    });
    expect(await command('merge', ...outs, '--out', 'known', ...baseline, '--update-baseline')).toMatchObject({
      status: 0,
    });
  });

  test('a failure repeats by its case and by --last-failed, and --for names the rest', async () => {
    const { command, variables } = cards('0');
    const run = (...flags: string[]) => command('run', '--config', 'chaos.json', ...flags);
    const [, again = ''] = /Repeat: qflow-chaos (.*)/.exec((await run()).said) ?? [];
    expect((await command(...again.split(' '))).said).toContain('Failed: 1 wrong data');

    variables.FIXED = '1';
    expect((await run('--for', '1s')).said).toMatch(/left out for lack of time\):\n +POST \/cards/);
    expect((await run('--last-failed')).said).toContain('Passed: no findings · 1 of 1 selected endpoint tested');
    expect((await run('--last-failed')).said).toContain('nothing was run');
  });

  test.each(['SIGINT', 'SIGKILL'])('a %s of the tool leaves no process of the command', async (signal) => {
    const { run, cwd, variables } = cards(`const child = child_process.spawn('sleep', ['600'], { detached: true });
      fs.writeFileSync(process.env.TMPDIR + '/pids', JSON.stringify([process.ppid, process.pid, child.pid]))`);
    Object.assign(variables, { TMPDIR: cwd });
    const running = run();
    const [tool, ...others] = await vi.waitFor(
      (): number[] => JSON.parse(readFileSync(join(cwd, 'pids'), 'utf8')),
      120_000,
    );
    process.kill(tool!, signal);
    await running;

    await expect.poll(() => others.flatMap((pid) => identityOf(pid) ?? []), { timeout: 60_000 }).toEqual([]);
  });
});
