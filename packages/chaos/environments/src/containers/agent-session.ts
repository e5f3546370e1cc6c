import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { type Channel, causeIn, channelTo } from '@qflow/host/programs';
import { LEASE_MS } from './agent/serve.ts';

/** The first line of input is the agent's code, so that an image holds only programs and fits every version. */
export const agentCommand: readonly string[] = [
  'node',
  '--eval',
  `const lines = require('readline').createInterface({ input: process.stdin })[Symbol.asyncIterator]();
  const late = setTimeout(process.exit, 60000, 1).unref();
  lines.next().then(async ({ value }) => { clearTimeout(late); (await import(value)).default(lines); });`,
];

/** Generous, because the first response waits for the container's start. */
const SILENCE_MS = 30_000;

/**
 * Speaks to `agentCommand` through the program that runs it, such as `docker run -i`. On `close`, the agent removes its faults.
 * @param entry the path of the agent's bundle
 */
export function agentSession<Served>(child: ChildProcessWithoutNullStreams, entry: string): Channel<Served> {
  const channel = channelTo<Served>(child, { reasonIn: causeIn });
  child.stdin.write(`${moduleUrl(entry)}\n`);
  let silentMs = 0;
  child.stdout.on('data', () => {
    silentMs = 0;
  });
  const heartbeat = setInterval(() => {
    child.stdin.write('\n');
    silentMs += LEASE_MS / 8;
    if (silentMs > SILENCE_MS) void channel.kill(`it did not respond for ${SILENCE_MS / 1_000} s`);
  }, LEASE_MS / 8);
  void channel.ended.then(() => clearInterval(heartbeat));
  return channel;
}

/** The module as a URL: the container needs no writable file. */
const moduleUrl = (file: string): string => `data:text/javascript;base64,${readFileSync(file).toString('base64')}`;
