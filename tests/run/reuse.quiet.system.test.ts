import { expect, test } from 'vitest';
import { project } from './reuse.ts';

test('a failure on a reused deployment is repeated on a copy of the migrated data, and says so', async () => {
  const { run, read, list, details } = project({ reuse: true }, 2);
  const { code, output } = await run('--keep-data');

  expect(code, output).toBe(1);
  expect(read('starts')).toBe('migrate serve serve ');
  expect(details()).toMatchObject([
    { verdict: 'pass' },
    {
      verdict: 'fail',
      reason: expect.stringContaining('only on a deployment reused after own/a; on a fresh one: pass'),
      reuse: { after: ['own/a'], reused: { verdict: 'fail' }, fresh: { verdict: 'pass' } },
      replay: expect.stringContaining('run own/a own/b '),
    },
  ]);
  expect(output).not.toContain(': baseline');
  const logs = ['a', 'b', 'b/fresh'].map((name) => read(`out/own/${name}/deployment/logs/server.out`));
  expect(logs).toEqual(['pause 1 ***\n', '', 'pause 1 ***\n']);
  expect(list('out/own/b/deployment/node-1/data')).toEqual(['token']);
  expect(list('out')).not.toContain('deployments');
  expect(list('state/qflow-chaos/runs')).toEqual([]);

  expect((await run('--last-failed', '--dry-run')).output).not.toContain('own/a');
});

test("without the key, the trial's deployment serves one experiment, and another job deploys for itself", async () => {
  const { run, read, details } = project({}, 2);
  const { code, output } = await run('--jobs', '2', '--verbose');

  expect(code, output).toBe(0);
  expect(read('starts')).toBe('migrate serve migrate serve ');
  expect(details().map(({ id }) => id)).toEqual(['own/a', 'own/b']);
  expect(output).toMatch(/Trial: running "before".*own\/b: started.*pass own\/a/s);
  expect(await run('--last-failed')).toEqual({ code: 0, output: expect.stringContaining('nothing was run') });
});
