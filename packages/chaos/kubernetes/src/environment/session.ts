import { randomUUID } from 'node:crypto';
import type { ReservingRun } from '@qflow/core';
import { type Closing, createClosing } from '@qflow/environments/containers';
import { hostCommands } from '@qflow/host';
import type { Discovery } from './discover.ts';
import { KEPT_DOWN } from './keep-down.ts';
import { Kubectl } from './kubectl.ts';
import { acquireLease } from './lease.ts';
import { movedTo } from './manifests.ts';
import { OPT_IN_LABEL, PART_LABEL, type Pod } from './objects.ts';
import { type RelayPod, relayPod } from './relay.ts';
import type { Replica } from './replicas.ts';
import { type SpawnBeside, sidecars } from './sidecars.ts';
import { Watch } from './watch.ts';

/** The watchdog deletes a run's namespace after this time, even while the run lives. */
const LONGEST_RUN_MS = 21 * 24 * 3_600_000;

/** A run's hold on its namespace, which all its experiments share. */
export interface Session extends Discovery {
  readonly kubectl: Kubectl;
  /** Has only the pods that match the selector. */
  readonly watch: Watch<Pod>;
  readonly relay: RelayPod;
  readonly spawnBeside: SpawnBeside;
  /** UIDs of the pods whose back-off this run has raised. */
  readonly crashed: Set<string>;
  /** Those of the latest experiment. */
  replicas?: readonly Replica[];
  readonly halted: AbortSignal;
  close(): Promise<void>;
}

/** Takes the Lease, and deploys the manifests. Leaves nothing behind when it throws. */
export async function openSession(discovery: Discovery, request: ReservingRun): Promise<Session> {
  const { options, manifests, admission, workloads } = discovery;
  const { context, namespace, selector = '', sidecarImage: image } = options;
  const kubectl = new Kubectl(context, namespace ?? `qflow-chaos-${randomUUID().slice(-12)}`);
  const closing = createClosing();
  try {
    if (namespace === undefined) await createNamespace(kubectl, request, closing);
    const lease = await acquireLease(kubectl, request.runId, request.signal);
    closing.add('the Lease', () => lease.release());
    if (namespace === undefined) {
      await kubectl.run(['create', '--validate=false', '-f', '-'], {
        apiVersion: 'v1',
        kind: 'List',
        items: movedTo(kubectl.namespace!, manifests),
      });
    }
    const watch = await new Watch<Pod>(kubectl, 'pods', { labelSelector: selector }).open();
    closing.add('the watch of pods', () => watch.close());
    const left = [...watch.items.values()].find(({ metadata }) => metadata.labels?.[KEPT_DOWN] !== undefined);
    if (left !== undefined) {
      const remedy = `qflow-chaos recover --context ${context} --namespace ${namespace}`;
      throw new Error(`an earlier run still keeps pod ${left.metadata.name} down; run "${remedy}"`);
    }
    const { imagePullSecrets } = workloads[0]!.controller.spec.template.spec;
    const relay = relayPod(kubectl, { image, imagePullSecrets, owner: lease.reference });
    closing.add('the relay pod', () => relay.remove());
    const spawnBeside = sidecars({ kubectl, pods: watch, image, admission });
    return {
      ...discovery,
      kubectl,
      watch,
      relay,
      spawnBeside,
      crashed: new Set(),
      halted: lease.halted,
      close: closing.now,
    };
  } catch (error) {
    await closing.now().catch(() => undefined);
    throw error;
  }
}

async function createNamespace(kubectl: Kubectl, { runId, directory }: ReservingRun, closing: Closing) {
  const name = kubectl.namespace!;
  const cluster = kubectl.in(undefined);
  const commands = hostCommands({ runId, directory });
  closing.add('the watchdog', () => commands.close());
  const run = cluster.command(['delete', 'namespace', name, '--ignore-not-found', '--wait=false']);
  const undo = { undo: 'command', fault: 'namespace', on: name, run, timeoutMs: 30_000 } as const;
  await commands.register(undo, LONGEST_RUN_MS);
  closing.add(`namespace ${name}`, () => commands.undo(undo));
  const labels = { [PART_LABEL]: 'namespace', [OPT_IN_LABEL]: 'true' };
  await cluster.create('namespaces', { metadata: { name, labels } });
}
