import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { findProgram } from './find-program.ts';
import { mayUseNetwork } from './network-users.ts';

const listensOnInput = `console.log();
process.stdin.on('data', () => require('node:net').createServer().listen(0, '127.0.0.1', console.log))`;

for (const [source, isThere] of [
  ['/proc', existsSync('/proc/net/tcp')],
  ['lsof', findProgram('lsof', '/usr/sbin:/usr/bin') !== undefined],
] as const) {
  test(`${source} tells a network socket from the Unix sockets to a parent`, needs(isThere, source), async () => {
    const child = spawn(process.execPath, ['-e', listensOnInput]);
    onTestFinished(() => void child.kill());
    await once(child.stdout, 'data');
    expect(await mayUseNetwork(child.pid!, source === '/proc')).toBe(false);

    child.stdin.write('.');
    await once(child.stdout, 'data');
    expect(await mayUseNetwork(child.pid!, source === '/proc')).toBe(true);
  });
}
