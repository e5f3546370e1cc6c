import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { needs } from '../../../../../../../tests/support/needs.ts';

const withNamespaces = needs(spawnSync('unshare', ['-rn', 'true']).status === 0, 'user namespaces');

test('the address of a bridge without any container belongs to this machine', withNamespaces, () => {
  const bridge = [
    'PATH=$PATH:/usr/sbin:/sbin',
    'ip link set lo up',
    'ip link add idle type veth peer name other',
    'ip address add 192.0.2.1/24 dev idle',
    'ip link set idle up',
    'exec "$@"',
  ];
  const built = join(import.meta.dirname, '../../../../dist/sources/tests/worker/confinement.js');
  const script = `const { isOfMachine } = await import(process.argv[1]);
    console.log(JSON.stringify(await Promise.all(process.argv.slice(2).map(isOfMachine))));`;
  const node = [process.execPath, '--input-type=module', '--eval', script, built];
  const targets = ['192.0.2.1:5432', '192.0.2.2:5432', '198.51.100.1:5432', 'engine.test:2375'];

  const printed = execFileSync('unshare', ['-rn', 'sh', '-ec', bridge.join(';'), 'sh', ...node, ...targets]);

  expect(JSON.parse(`${printed}`)).toEqual([true, false, false, false]);
});
