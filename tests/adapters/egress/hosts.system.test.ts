// One table for both adapters. The test only asks their rules, and neither dials nor looks up any host.
import { hostname } from 'node:os';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { expect, test } from 'vitest';
import { root } from '../../workspaces.ts';
import { guarded } from './guarded.ts';

const routes = [
  { host: 'pay.invalid', port: 443, to: 1 },
  { host: '*.mail.invalid', port: 443, to: 2 },
  { host: 'localhost', port: 443, to: 3 },
];

/** A host, and then: its name, whether that is local, its placeholder, and its route at port 443. */
const CASES = [
  ['localhost', 'localhost', true, null, 3],
  ['LOCALHOST.', 'localhost', true, null, 3],
  ['', 'localhost', true, null, 3],
  ['app.localhost', 'app.localhost', true, '127.0.0.1', 3],
  ['127.8.9.10', '127.8.9.10', true, null, 3],
  ['0.0.0.0', '0.0.0.0', true, null, 3],
  ['0', '0', true, null, 3],
  ['::1', '::1', true, null, 3],
  ['::ffff:127.0.0.1', '127.0.0.1', true, null, 3],
  [hostname(), hostname().toLowerCase(), true, null, 3],
  ['192.0.2.1', '192.0.2.1', false, null, null],
  ['::ffff:192.0.2.1', '192.0.2.1', false, null, null],
  ['240.0.0.1', 'pay.invalid', false, '240.0.0.1', 1],
  ['PAY.invalid.', 'pay.invalid', false, '240.0.0.1', 1],
  ['eu.mail.invalid', 'eu.mail.invalid', false, '241.127.109.249', 2],
  ['241.127.109.249', 'eu.mail.invalid', false, '241.127.109.249', 2],
  ['other.invalid', 'other.invalid', false, '241.21.108.43', null],
  ['mail.invalid', 'mail.invalid', false, expect.stringMatching(/^241\./), null],
  ['localhost.invalid', 'localhost.invalid', false, expect.stringMatching(/^241\./), null],
  ['127.0.0.1.invalid', '127.0.0.1.invalid', false, expect.stringMatching(/^241\./), null],
  ['[::1]', '[::1]', false, expect.stringMatching(/^241\./), null],
] as const;

/** The counterpart of hosts.py. The adapter's own bundle exports nothing. */
const contents = `import * as hosts from './hosts.ts';
for (const host of process.argv.slice(1)) {
  const name = hosts.nameOf(host);
  console.log(JSON.stringify([name, hosts.isLocal(name), hosts.placeholderOf(name), hosts.routedPort(name, 443)]));
}`;
const resolveDir = join(root, 'packages/chaos/adapters/src/node/network');
const { outputFiles } = buildSync({ stdin: { contents, resolveDir }, bundle: true, platform: 'node', write: false });

test.each([
  ['Node.js', process.execPath, ['-e', outputFiles[0]!.text]],
  ['Python', 'python3', ['hosts.py']],
])('%s follows the rules for hosts', async (_, program, words) => {
  const lines = await guarded({ routes }).run(program, ...words, ...CASES.map(([host]) => host));

  expect(lines.map((line, place) => [CASES[place]![0], ...JSON.parse(line)])).toEqual(CASES);
});
