// Proves each line of `QUEUES` against a real worker on Redis.
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type Condition, QUEUES, type Queue, type Signal } from '@qflow/adapters';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { startRedis } from '../../../packages/chaos/protocols/src/testing/servers.ts';
import { modulesOf } from '../node/packages.ts';
import { pythonOf } from '../python/environments.ts';

vi.setConfig({ testTimeout: 600_000 });

/** The first delivery of a message does `act`. Each option is a count, and 0 turns it off. */
interface Scenario {
  readonly act: string;
  readonly options: Readonly<Record<string, number>>;
  readonly comesAgain: boolean;
}

const under = (act: string, { options, isDefault }: Condition): readonly Scenario[] => [
  { act, options: {}, comesAgain: isDefault },
  ...options.map((option) => ({ act, options: { [option]: isDefault ? 0 : 2 }, comesAgain: !isDefault })),
];

function ofSignal({ written: act, means, needs }: Signal, { afterException }: Queue): readonly Scenario[] {
  if (needs !== undefined) return [0, 2].map((count) => ({ act, options: { [needs]: count }, comesAgain: count > 0 }));
  return under(act, afterException).map((one) =>
    means === 'refused' ? one : { ...one, comesAgain: means === 'later' },
  );
}

const scenariosOf = (queue: Queue): readonly Scenario[] => [
  { act: 'return', options: {}, comesAgain: false },
  ...under('crash', queue.afterCrash),
  ...under('raise', queue.afterException),
  ...queue.signals.flatMap((signal) => ofSignal(signal, queue)),
];

async function senderOf(queue: string) {
  const cwd = mkdtempSync(join(tmpdir(), 'workers-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  if (queue !== 'bullmq') {
    cpSync(join(import.meta.dirname, '../python/projects/workers'), cwd, { recursive: true });
    return { cwd, program: await pythonOf('entries'), file: 'send.py' };
  }
  cpSync(join(import.meta.dirname, '../node/entries'), cwd, { recursive: true });
  symlinkSync(await modulesOf('entries'), join(cwd, 'node_modules'));
  return { cwd, program: process.execPath, file: 'send.js' };
}

describe.for(Object.entries(QUEUES))('a worker of %s', ([queue, description]) => {
  test.for(scenariosOf(description))('after $act with $options, comes again: $comesAgain', async (scenario) => {
    const { cwd, program, file } = await senderOf(queue);
    const redis = await startRedis();
    onTestFinished(redis.stop);
    const env = {
      ...process.env,
      REDIS_URL: `redis://127.0.0.1:${redis.port}`,
      SCENARIO: JSON.stringify({ ...scenario, queue, id: description.id }),
    };

    const { stdout, stderr } = await promisify(execFile)(program, [file], { cwd, env, timeout: 120_000 });

    const { sent, deliveries } = JSON.parse(stdout);
    expect(deliveries, stderr).toEqual(scenario.comesAgain ? [sent, sent] : [sent]);
  });
});
