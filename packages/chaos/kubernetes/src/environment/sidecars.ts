import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { type Kubectl, KubectlFailed, nullOn } from './kubectl.ts';
import type { Container, ContainerStatus, Pod, PodSpec } from './objects.ts';
import { untilClear, type Watch } from './watch.ts';

/** Serves the relay and signals. Network faults need an image with nft. */
export const DEFAULT_IMAGE = 'node:26-alpine';
/** Includes the pull of the image. */
export const SIDECAR_STARTS_WITHIN_MS = 120_000;
/** A sidecar that has been idle for longer may be about to exit. */
const REUSE_MS = 40_000;

/** An ephemeral container cannot be removed, so its first process exits once it has been alone for a minute. */
export const idleCommand = [
  'sh',
  '-c',
  `command -v node >/dev/null || exit 127
trap 'exit 0' TERM
read -r self rest </proc/self/stat
idle=0
while [ $idle -lt 30 ]; do
  sleep 2 & wait
  idle=$((idle + 1))
  for process in /proc/[0-9]*; do
    if [ $process != /proc/$self ] && [ $process/ns/mnt -ef /proc/$self/ns/mnt ]; then idle=0; fi
  done
done`,
];

/** Why the cluster's admission refuses each kind of sidecar. */
export interface Admission {
  readonly network?: string | undefined;
  readonly root?: string | undefined;
}

export const securityContextOf = (runAsUser: number, ...add: readonly string[]) => ({
  runAsUser,
  runAsNonRoot: runAsUser !== 0,
  allowPrivilegeEscalation: false,
  seccompProfile: { type: 'RuntimeDefault' },
  capabilities: { drop: ['ALL'], add },
});

const privileges = { network: securityContextOf(0, 'KILL', 'NET_ADMIN'), root: securityContextOf(0, 'KILL') };

export const userOf = (spec: PodSpec, container: Container): number | undefined =>
  container.securityContext?.runAsUser ?? spec.securityContext?.runAsUser;

/** Resolves with the name of the new container. `kubectl patch` does not reach this subresource. */
async function addSidecar(kubectl: Kubectl, pod: Pod, sidecar: object, query = {}): Promise<string> {
  const name = `qflow-chaos-${randomUUID().slice(0, 8)}`;
  const path = `pods/${pod.metadata.name}`;
  const ephemeralContainers = [...(pod.spec.ephemeralContainers ?? []), { name, command: idleCommand, ...sidecar }];
  const words = ['replace', '--validate=false', '--raw', kubectl.url(`${path}/ephemeralcontainers`, query), '-f', '-'];
  const changed = { ...pod, spec: { ...pod.spec, ephemeralContainers } };
  if ((await kubectl.run(words, changed).catch(nullOn('Conflict'))) !== null) return name;
  const newer = await kubectl.get<Pod>(path);
  if (newer.metadata.uid !== pod.metadata.uid) throw new Error(`pod ${pod.metadata.name} has been replaced`);
  return addSidecar(kubectl, newer, sidecar, query);
}

/** A dry run meets Pod Security, also as a default of the cluster, and every other admission policy. */
export async function admissionOf(kubectl: Kubectl, pod: Pod | undefined, image = DEFAULT_IMAGE): Promise<Admission> {
  if (pod === undefined) return {};
  const refusalOf = (securityContext: object) =>
    addSidecar(kubectl, pod, { image, securityContext }, { dryRun: 'All' }).then(
      () => undefined,
      (error: Error) =>
        error instanceof KubectlFailed && error.reason !== 'NotFound'
          ? error.message.replace(/^pods ".*?" is forbidden: /, 'it ').replace(/(?<=qflow-chaos)-\w{8}"/g, '"')
          : undefined,
    );
  const network = await refusalOf(privileges.network);
  return network === undefined ? {} : { network, root: await refusalOf(privileges.root) };
}

/** Null once the container runs. @throws Error when it never will */
export function whyNotStarted(status: ContainerStatus | undefined, image: string): string | null {
  const { running, waiting, terminated } = status?.state ?? {};
  if (running !== undefined) return null;
  const remedy = 'name another one with --sidecar-image';
  if (terminated !== undefined) throw new Error(`the image ${image} does not run sh and node; ${remedy}`);
  if (/Image/.test(waiting?.reason ?? '')) {
    throw new Error(`the cluster cannot pull ${image} (${waiting?.reason}); ${remedy}`);
  }
  return `${image} has not started (${waiting?.message ?? waiting?.reason ?? 'pending'})`;
}

interface Sidecar {
  readonly name: Promise<string>;
  programs: number;
  usedAtMs: number;
}

interface SidecarOptions {
  readonly kubectl: Kubectl;
  readonly pods: Watch<Pod>;
  readonly image: string | undefined;
  readonly admission: Admission;
}

/** Starts a program beside a container of a pod. The pod gets its sidecar on first use. */
export type SpawnBeside = (
  pod: Pod,
  container: Container,
  command: readonly string[],
) => Promise<ChildProcessWithoutNullStreams>;

export function sidecars({ kubectl, pods, image, admission }: SidecarOptions): SpawnBeside {
  const byPod = new Map<string, Sidecar>();

  function privilegesFor(pod: Pod, container: Container): object {
    if (image !== undefined && admission.network === undefined && !pod.spec.hostNetwork) return privileges.network;
    return admission.root === undefined ? privileges.root : securityContextOf(userOf(pod.spec, container) ?? 0);
  }

  async function start(pod: Pod, container: Container): Promise<string> {
    const sidecar = { image: image ?? DEFAULT_IMAGE, securityContext: privilegesFor(pod, container) };
    const name = await addSidecar(kubectl, pod, sidecar);
    const obstacle = (): string | null => {
      const now = pods.items.get(pod.metadata.uid);
      if (now === undefined || now.metadata.deletionTimestamp) throw new Error(`pod ${pod.metadata.name} is deleted`);
      return whyNotStarted(
        now.status.ephemeralContainerStatuses?.find((one) => one.name === name),
        sidecar.image,
      );
    };
    await untilClear(obstacle, { withinMs: SIDECAR_STARTS_WITHIN_MS });
    return name;
  }

  return async (pod, container, command) => {
    const { uid, name } = pod.metadata;
    const known = byPod.get(uid);
    const isAlive = known !== undefined && (known.programs > 0 || performance.now() - known.usedAtMs < REUSE_MS);
    const sidecar = isAlive ? known : { name: start(pod, container), programs: 0, usedAtMs: performance.now() };
    byPod.set(uid, sidecar);
    sidecar.programs += 1;
    const sidecarName = await sidecar.name.catch((error) => {
      byPod.delete(uid);
      throw error;
    });
    const startMs = performance.now();
    return kubectl
      .spawn(['exec', '--stdin', name, `--container=${sidecarName}`, '--', ...command])
      .once('close', () => {
        sidecar.programs -= 1;
        // The first process looks every two seconds, and may have missed a short program.
        if (performance.now() - startMs > 5_000) sidecar.usedAtMs = performance.now();
      });
  };
}
