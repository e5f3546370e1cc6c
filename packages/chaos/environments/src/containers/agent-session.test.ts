import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { agentCommand, agentSession } from './agent-session.ts';

interface Methods {
  double(value: number): number;
  announce(value: string): void;
  refuse(): void;
  hang(): void;
}

const directory = mkdtempSync(join(tmpdir(), 'agent-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const entry = join(directory, 'agent.mjs');
writeFileSync(
  entry,
  `import { emit, serve } from '${new URL('../../dist/containers/agent/index.js', import.meta.url)}';
  const methods = {
    double: (value) => 2 * value,
    announce: (value) => emit('news', value),
    refuse() { throw new Error('no such rule'); },
    hang: () => new Promise(() => {}),
  };
  export default (lines) => serve(lines, methods, async () => console.error('the faults are removed'));`,
);

function start(executable = process.execPath) {
  const child = spawn(executable, agentCommand.slice(1));
  const agent = agentSession<Methods>(child, entry);
  onTestFinished(() => agent.close());
  return { child, agent };
}

test('an agent gets its code through its input, responds, and emits events', async () => {
  const { agent } = start();
  const news = once(agent.events, 'news');

  expect(await agent.call('double', 21)).toBe(42);
  await expect(agent.call('refuse')).rejects.toThrow('no such rule');
  await agent.call('announce', 'up');
  expect(await news).toEqual(['up']);
});

test.each(['close', 'SIGTERM'])('an agent removes its faults on %s, and open calls fail', async (how) => {
  const { child, agent } = start();
  const open = agent.call('hang').catch(({ message }: Error) => message);
  await agent.call('double', 1);
  if (how === 'close') await agent.close();
  else child.kill('SIGTERM');

  expect([await agent.ended, await open]).toEqual(['the faults are removed', 'the faults are removed']);
});

test('a program that is missing fails the first call', async () => {
  await expect(start(join(directory, 'missing')).agent.call('double', 1)).rejects.toThrow('ENOENT');
});
