import { expect, onTestFinished, test, vi } from 'vitest';
import { workspace } from './workspace.ts';

vi.setConfig({ testTimeout: 600_000 });

const allFound = { code: 0, output: expect.not.stringMatching(/^no /m) };

test.each(['tools', 'node'])('the image "%s" gets the programs that it lacks from this machine', async (name) => {
  expect(
    await workspace('etcd').tool('doctor', '--env', 'docker', '--sidecar-image', `localhost/bed/${name}:1`),
  ).toEqual(allFound);
});

// A local image stands in for the public base, so that nothing is pulled.
test.each([
  ['of this machine where no package can be installed', 1],
  ['from its Dockerfile', 0],
])('the sidecar image is built %s', async (_, exitCode) => {
  const { tool, write, docker } = workspace('etcd');
  write(
    'Dockerfile',
    `FROM localhost/bed/sidecar:1\nRUN printf '#!/bin/sh\\nexit ${exitCode}' >/bin/apk && chmod +x /bin/apk`,
  );
  docker('build', '--tag=node:26-alpine', '.');
  onTestFinished(() => void docker('rmi', 'node:26-alpine'));

  expect(await tool('doctor', '--env', 'docker')).toEqual(allFound);
});
