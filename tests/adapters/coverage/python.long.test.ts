import { appendFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { pythonOf } from '../python/environments.ts';
import { runnerCompliance, serverCompliance } from './compliance.ts';
import { covered, type Setup } from './covered.ts';

const GUNICORN = '-m gunicorn --bind 127.0.0.1:0 --no-control-socket app:application';
const PYTEST = '-m pytest suite.py';
const WITHOUT_IMPORT = { variables: { WITHOUT_IMPORT: '1' } };
const files = {
  'gunicorn.conf.py': 'def post_worker_init(worker): print(f"port {worker.sockets[0].getsockname()[1]}", flush=True)',
};

describe.each(['probes', 'monitoring'] as const)('with %s', (environment) => {
  const python =
    (words: string, more: Partial<Setup> = {}) =>
    async (): Promise<Setup> => ({
      extension: 'py',
      command: [await pythonOf(environment), ...words.split(' ')],
      files,
      ...more,
    });

  serverCompliance('a file that is run by a relative path', python('app.py', WITHOUT_IMPORT));
  serverCompliance(
    'a link on the path',
    python('-m app', {
      variables: { PYTHONPATH: 'link' },
      prepare: (root) => symlinkSync(root, join(root, 'link')),
      files: { 'sitecustomize.py': 'import changed' },
    }),
  );
  serverCompliance('coverage.py', python('-m coverage run --branch app.py'));
  serverCompliance('cProfile', python('-m cProfile app.py'));
  serverCompliance('gunicorn with forks and threads', python(`${GUNICORN} --preload --workers 2 --threads 2`));
  serverCompliance('gunicorn with gevent', python(`${GUNICORN} --worker-class gevent`));
  runnerCompliance('pytest', python(PYTEST));
  runnerCompliance('pytest with a file that is not imported', python(PYTEST, WITHOUT_IMPORT));
  runnerCompliance('pytest under coverage.py', python(`-m coverage run ${PYTEST}`));

  async function toldBy(code: string) {
    const { changed, start, take } = covered(await python('changed.py')());
    appendFileSync(changed, code);
    expect(await start().ended).toMatchObject({ status: 0 });
    return take();
  }

  test('a script tells its own functions, also under pyfakefs', async () => {
    expect(await toldBy('from pyfakefs.fake_filesystem_unittest import Patcher\nwith Patcher(): plain()')).toEqual([
      'plain',
    ]);
  });

  test('another profile function hides no call in silence', async () => {
    expect(await toldBy('import sys; sys.setprofile(None); plain()')).toEqual([
      environment === 'probes' ? 'blind' : 'plain',
    ]);
  });
});
