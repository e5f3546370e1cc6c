import { agentCommand, type Sidecar, sidecarSession } from '@qflow/environments/containers';
import { type Kubectl, nullOn } from './kubectl.ts';
import { NEVER_READY, PART_LABEL, type Pod, whyNotReady } from './objects.ts';
import { deleteRelay } from './recover.ts';
import { DEFAULT_IMAGE, idleCommand, SIDECAR_STARTS_WITHIN_MS, securityContextOf, whyNotStarted } from './sidecars.ts';
import { untilClear } from './watch.ts';

const NOBODY = 65_534;
const PING_MS = 250;
/** A longer stall of the connection would be measured as an outage of the system. */
const LONGEST_STALL_MS = 3_000;

interface RelayOptions {
  readonly image: string | undefined;
  readonly imagePullSecrets: readonly object[] | undefined;
  readonly owner: object;
}

export interface RelayConnection {
  readonly agent: Sidecar;
  /** The longest delay of the connection since the last call, beyond its quickest round trip. */
  stalledMs(): number;
  close(): Promise<void>;
}

/** The pod from which requests are sent. A port-forward would bypass the Service, and break with the pod that it leads to. */
export interface RelayPod {
  connect(onLost: (reason: string) => void, signal?: AbortSignal): Promise<RelayConnection>;
  remove(): Promise<unknown>;
}

const isUp = ({ metadata, status }: Pod): boolean =>
  metadata.deletionTimestamp === undefined && status.containerStatuses?.every(({ ready }) => ready) === true;

export function relayPod(kubectl: Kubectl, options: RelayOptions): RelayPod {
  const { image = DEFAULT_IMAGE, imagePullSecrets, owner } = options;
  // Quotas demand limits, and the level "restricted" of Pod Security demands the rest.
  const resources = { requests: { cpu: '100m', memory: '64Mi' }, limits: { cpu: '1', memory: '256Mi' } };
  const manifest = {
    metadata: { generateName: 'qflow-chaos-relay-', labels: { [PART_LABEL]: 'relay' }, ownerReferences: [owner] },
    spec: {
      restartPolicy: 'Never',
      readinessGates: NEVER_READY,
      automountServiceAccountToken: false,
      terminationGracePeriodSeconds: 1,
      imagePullSecrets,
      containers: [
        { name: 'relay', image, command: idleCommand, resources, securityContext: securityContextOf(NOBODY) },
      ],
    },
  };
  let pod: Pod | undefined;
  const read = () => kubectl.get<Pod>(`pods/${pod!.metadata.name}`);
  const remove = async () => pod && deleteRelay(kubectl, pod);

  async function obstacle(): Promise<string | null> {
    try {
      pod ??= await kubectl.create<Pod>('pods', manifest);
    } catch (error) {
      const { message } = error as Error;
      // A new namespace gets its service account a moment later.
      if (/serviceaccount "default" not found/.test(message)) return message;
      throw new Error(`the relay pod was refused: ${message}`);
    }
    const now = await read();
    const status = now.status.containerStatuses?.find(({ name }) => name === 'relay');
    return whyNotStarted(status, image) === null && isUp(now) ? null : whyNotReady(now);
  }

  return {
    remove,
    async connect(onLost, signal) {
      const known = pod && (await read().catch(nullOn('NotFound')));
      if (!known || !isUp(known)) {
        await remove();
        pod = undefined;
        await untilClear(obstacle, { withinMs: SIDECAR_STARTS_WITHIN_MS, everyMs: 300, signal });
      }
      const child = kubectl.spawn(['exec', '--stdin', pod!.metadata.name, '--container=relay', '--', ...agentCommand]);
      const agent = { ...sidecarSession(child), clockOffsetMs: 0 };
      await agent.call('now').catch(({ message }: Error) => {
        throw new Error(`node did not start in the relay pod, whose image is ${image}: ${message}`);
      });
      return monitored(agent, onLost);
    },
  };
}

function monitored(agent: Sidecar, onLost: (reason: string) => void): RelayConnection {
  const lose = (why: string): void =>
    onLost(`the connection to the cluster broke (${why}), which is no outage of the system`);
  let [quickestMs, slowestMs, unanswered] = [Number.POSITIVE_INFINITY, 0, 0];
  const pinging = setInterval(async () => {
    if (++unanswered * PING_MS > LONGEST_STALL_MS) lose(`no response for ${LONGEST_STALL_MS / 1_000} s`);
    const sentMs = performance.now();
    await agent.call('now').catch(() => undefined);
    unanswered -= 1;
    quickestMs = Math.min(quickestMs, performance.now() - sentMs);
    slowestMs = Math.max(slowestMs, performance.now() - sentMs);
  }, PING_MS);
  void agent.ended.then((why) => {
    clearInterval(pinging);
    lose(why);
  });
  return {
    agent,
    stalledMs() {
      const stalledMs = Math.max(0, Math.round(slowestMs - quickestMs));
      slowestMs = 0;
      return stalledMs;
    },
    close: () => agent.kill(),
  };
}
