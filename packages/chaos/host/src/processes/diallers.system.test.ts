import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { diallersOf } from './diallers.ts';
import { findProgram } from './find-program.ts';

const withLsof = needs(findProgram('lsof', process.env.PATH) !== undefined, 'lsof: apt-get install lsof');

async function findsDialler(hasProc: boolean): Promise<void> {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const child = spawn(process.execPath, ['-e', `net.connect(${(server.address() as AddressInfo).port}, '127.0.0.1')`]);
  onTestFinished(() => void child.kill());
  const [socket] = await once(server, 'connection');

  expect([process.pid, child.pid!].filter(await diallersOf(socket, hasProc))).toEqual([child.pid]);
}

test('/proc tells the process that has dialled', needs(process.platform === 'linux', 'Linux'), () =>
  findsDialler(true),
);

test('lsof tells the process that has dialled', withLsof, () => findsDialler(false));
