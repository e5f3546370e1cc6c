import { parseFlow } from '@qflow/engine';
import { expect, test } from 'vitest';
import { engineCluster } from './worlds/engine-cluster.ts';
import { scriptedSandbox } from './worlds/scripted-sandbox.ts';

const backoffMs = 1_000;
const flow = parseFlow(`
id: again
version: "1"
owner: tester
steps:
  - id: a
    type: task
    source: '{"failsUntil": 2, "effects": [{"kind": "append", "key": "log", "value": "a"}]}'
    retryPolicy: { maxAttempts: 3, backoffMs: ${backoffMs}, greatest: ${backoffMs} }
`);

/** When each event was first said, in milliseconds, and how often an effect was applied at the first node. */
function run(seed: number, restartsAfterMs: readonly number[]) {
  const cluster = engineCluster({ seed, nodes: 4, sandbox: scriptedSandbox });
  const { world } = cluster;
  const firstMs = new Map<string, number>();
  const attempts = new Set<number>();
  const applied = new Set<string>();
  world.onTrace(({ atMs, event, value }) => {
    const fields = value as { readonly attempt?: number; readonly id?: string };
    if (event === 'step-started' && fields.attempt !== undefined) attempts.add(fields.attempt);
    if (event === 'applied' && fields.id !== undefined) applied.add(fields.id);
    if (!firstMs.has(event)) firstMs.set(event, atMs);
  });
  world.clock.after(100, () => cluster.ask(0, { kind: 'create-flow', flow }));
  world.clock.after(300, () => {
    cluster.ask(0, { kind: 'start-flow', flow: 'again', version: null, input: {}, startedAtMs: 1_700_000_000_000 });
  });
  world.run({ untilMs: 500, until: () => firstMs.has('leg-committed') });
  const failedMs = firstMs.get('leg-committed') ?? Number.NaN;
  for (const [index, afterMs] of restartsAfterMs.entries()) {
    world.clock.after(failedMs + afterMs - world.clock.monotonicMs(), () => world.crash(index));
    world.clock.after(failedMs + afterMs + 20 - world.clock.monotonicMs(), () => cluster.restart(index));
  }
  world.run({ untilMs: 10_000 });
  const endedMs = firstMs.get('execution-ended') ?? Number.NaN;
  return { attempts: [...attempts], applied: applied.size, waitedMs: endedMs - failedMs };
}

/** A node that dies before it has stored the backoff's start counts anew. */
test.each([1, 2, 3, 4, 5])(
  'a retry waits for its backoff through restarts, comes once, and at most one backoff later (seed %d)',
  (seed) => {
    const alone = run(seed, []);
    const restarted = run(seed, [100, 200, 300, 400]);

    expect(alone).toMatchObject({ attempts: [1, 2], applied: 1 });
    expect(restarted).toMatchObject({ attempts: [1, 2], applied: 1 });
    expect(restarted.waitedMs).toBeGreaterThanOrEqual(backoffMs / 2);
    expect(restarted.waitedMs).toBeLessThan(alone.waitedMs + 420 + 200);
  },
);
