import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Cluster, type Environment, RunHealing, recordHistory } from '@qflow/core';
import { qflow } from '../qflow.ts';

interface ClusterToHarm {
  readonly cluster: Cluster;
  readonly healing: RunHealing;
  readonly history: ReturnType<typeof recordHistory>;
  /** Leaves nothing of it. */
  end(): Promise<void>;
}

/** Four nodes for a test that harms them, and what heals them. */
export async function clusterToHarm(environment: () => Environment): Promise<ClusterToHarm> {
  const directory = mkdtempSync(join(tmpdir(), 'to-harm-'));
  const history = recordHistory();
  const cluster = await environment().deploy({ target: qflow(), size: 4, seed: 5, runId: 'test', history, directory });
  const healing = new RunHealing({
    journal: { write: async () => undefined },
    clock: cluster.clock,
    undo: (one) => cluster.undo(one),
  });
  return {
    cluster,
    healing,
    history,
    async end() {
      await cluster.stop();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
