import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { adapterVariables, type EgressLine, type EgressSettings } from '@qflow/adapters';
import { onTestFinished } from 'vitest';

/** Runs programs of this folder as the processes of one server. */
export function guarded(given: Partial<EgressSettings> = {}) {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'egress-')));
  const socket = join(directory, 'socket');
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const egress = { ports: [], routes: [], refuses: true, logFile: join(directory, 'log'), ...given };
  const variables = adapterVariables({ directory, stacksFile: join(directory, 'stacks'), egress }, {});
  const options = { cwd: import.meta.dirname, env: { PATH: process.env.PATH, SOCKET: socket, ...variables } };

  function start(program: string, ...words: readonly string[]) {
    const ended = promisify(execFile)(program, words, options);
    onTestFinished(() => void ended.child.kill());
    return ended;
  }
  const lines = (): readonly EgressLine[] =>
    readFileSync(egress.logFile, 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
  return {
    logFile: egress.logFile,
    socket,
    start,
    run: async (...command: Parameters<typeof start>) => (await start(...command)).stdout.trim().split('\n'),
    pids: () => lines().flatMap((line) => ('pid' in line ? line.pid : [])),
    addresses: () =>
      lines().flatMap((line) => ('host' in line ? [line.host, line.port].filter(Boolean).join(':') : [])),
  };
}
