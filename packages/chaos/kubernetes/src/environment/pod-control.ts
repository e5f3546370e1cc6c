import {
  type ClusterNode,
  type Healing,
  type HistoryRecorder,
  NodeDidNotStart,
  type ProcessControl,
} from '@qflow/core';
import type { Json } from '@qflow/ports';
import { type Guard, guardOf } from './guard.ts';
import { keepDownCalls } from './keep-down.ts';
import { type Controller, hasEnded, type Pod, titleOf } from './objects.ts';
import type { PodEvents } from './pod-events.ts';
import { podsOf, type Replica } from './replicas.ts';
import type { Session } from './session.ts';
import { killContainer, pauseContainer } from './signals.ts';
import { untilClear } from './watch.ts';

/** The kubelet's back-off doubles up to five minutes, and it notices the end of one late. */
export const LONGEST_BACK_OFF_MS = 330_000;
const STATUS_WITHIN_MS = 9_000;

interface PodControlOptions {
  readonly session: Session;
  readonly replicas: readonly Replica[];
  readonly events: PodEvents;
  readonly history: Pick<HistoryRecorder, 'faultEvent'>;
  readonly startsWithinMs: number;
  /** Aborts when the experiment is interrupted or over. */
  readonly signal: AbortSignal;
  hasLinkRules(): Promise<boolean>;
  /** Called before a fault ends this replica's container. */
  keepLogs(replica: Replica): void;
  onLost(reason: string): void;
}

export const evictionOf = ({ metadata: { name, uid } }: Pod) =>
  [
    `pods/${name}/eviction`,
    { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name }, deleteOptions: { preconditions: { uid } } },
  ] as const;

const endsWithinMs = ({ spec }: Pod): number => ((spec.terminationGracePeriodSeconds ?? 30) + 30) * 1_000;

/** Injects faults into pods. Every call names the UID of the pod or the id of the container, never a name alone. */
export class PodControl implements ProcessControl {
  readonly #options: PodControlOptions;
  readonly #guard: Guard;
  /** The pod of each replica that a fault has ended, until its `start`. */
  readonly #down = new Map<Replica, { readonly pod: Pod; readonly how: 'killed' | 'deleted' | 'kept down' }>();
  readonly #rollouts = new Map<Replica, AbortController>();

  constructor(options: PodControlOptions) {
    this.#options = options;
    this.#guard = guardOf(options.session, options.replicas);
  }

  /** No process of this machine has this boot id, so no watchdog signals the pid. */
  identityOf(node: ClusterNode) {
    return { pid: node.index + 1, startTime: this.#replica(node).status?.containerID ?? '', bootId: 'kubernetes' };
  }

  async state(node: ClusterNode) {
    return this.#replica(node).state;
  }

  zoneOf(node: ClusterNode): string | undefined {
    return this.#options.session.zones?.get(this.#replica(node).pod?.spec.nodeName ?? '');
  }

  kill(node: ClusterNode): Promise<void> {
    const { session, events } = this.#options;
    return this.#disrupt(node, async (replica, pod, container) => {
      events.expected.add(container);
      session.crashed.add(pod.metadata.uid);
      await killContainer((command) => session.spawnBeside(pod, replica.workload.container, command), container);
      replica.endedContainer = container;
      this.#down.set(replica, { pod, how: 'killed' });
      events.killed(replica);
      this.#record('processes.kill', node, pod);
      await this.resume(node);
    });
  }

  /** Deletion is how a pod gets its SIGTERM: after its preStop hook, and with its grace period. */
  terminate(node: ClusterNode) {
    return this.remove(node, 'processes.terminate');
  }

  /** Resolves when the pod has ended. */
  async remove(node: ClusterNode, how: 'processes.terminate' | 'pods.delete' | 'pods.evict') {
    const {
      session: { kubectl, watch },
      events,
      signal,
    } = this.#options;
    return this.#disrupt(node, async (replica, pod, container) => {
      const { name, uid } = pod.metadata;
      events.expected.add(uid);
      this.#record(how, node, pod);
      await (how === 'pods.evict' ? kubectl.create(...evictionOf(pod)) : kubectl.delete(`pods/${name}`, { uid }));
      const beganMs = performance.now();
      replica.endedContainer = container;
      this.#down.set(replica, { pod, how: 'deleted' });
      const isThere = (now = watch.items.get(uid)): boolean => now !== undefined && !hasEnded(now);
      await untilClear(() => (isThere() ? `pod ${name} still terminates` : null), {
        withinMs: endsWithinMs(pod),
        signal,
      });
      return { exitCode: events.exitCodes.get(container) ?? null, tookMs: performance.now() - beganMs };
    });
  }

  keepDown(node: ClusterNode, healing: Healing): Promise<void> {
    const {
      session: { kubectl },
      events,
      signal,
    } = this.#options;
    return this.#disrupt(node, async (replica, pod, container) => {
      const { inject, undo } = keepDownCalls(pod, replica.workload.container.name);
      await healing.register({
        undo: 'command',
        fault: 'keep-down',
        on: node.name,
        run: kubectl.command(undo),
        timeoutMs: 30_000,
      });
      events.expected.add(container);
      await kubectl.run(inject);
      this.#down.set(replica, { pod, how: 'kept down' });
      this.#record('pods.keep-down', node, pod);
      await untilClear(() => (events.exitCodes.has(container) ? null : `${node.name} still runs`), {
        withinMs: endsWithinMs(pod),
        signal,
      });
      replica.endedContainer = container;
    });
  }

  readonly exitOf = async (node: ClusterNode): Promise<Json> => {
    const replica = this.#replica(node);
    const down = this.#down.get(replica);
    if (down === undefined) throw new Error(`no fault has ended ${node.name}`);
    const codeOf = () => this.#options.events.exitCodes.get(replica.endedContainer ?? '') ?? null;
    const { name, uid } = down.pod.metadata;
    const hasExited = () => (down.how === 'deleted' ? replica.pod?.metadata.uid !== uid : codeOf() !== null);
    await untilClear(() => (hasExited() ? null : `the kubelet reports no exit of pod ${name}`), {
      withinMs: STATUS_WITHIN_MS,
    });
    if (down.how === 'killed' && codeOf() !== 137)
      throw new Error(`pod ${name} ended with code ${codeOf()}, not by SIGKILL`);
    return { node: node.name, pod: name, uid, exitCode: codeOf() };
  };

  async pause(node: ClusterNode): Promise<void> {
    const { session, events, onLost } = this.#options;
    if (this.#replica(node).pause !== undefined) return;
    await this.#disrupt(node, async (replica, pod, container) => {
      // Restarting a container that hangs is the purpose of that probe.
      if (replica.workload.container.livenessProbe !== undefined) events.expected.add(container);
      const pause = await pauseContainer(
        (command) => session.spawnBeside(pod, replica.workload.container, command),
        container,
      );
      replica.pause = pause;
      void pause.ended.then(() => replica.pause === pause && onLost(`the pause of ${node.name} ended early`));
      await untilClear(() => (pause.isStopped() ? null : `${node.name} is not stopped`), {
        withinMs: STATUS_WITHIN_MS,
      });
      this.#record('processes.pause', node, pod);
    });
  }

  async resume(node: ClusterNode): Promise<void> {
    const replica = this.#replica(node);
    const { pause, pod } = replica;
    if (pause === undefined) return;
    replica.pause = undefined;
    this.#record('processes.resume', node, pod);
    pause.resume();
    if (!(await pause.ended))
      this.#options.onLost(`the sidecar of ${node.name} is out of reach; its pause expires by itself`);
  }

  start(node: ClusterNode): Promise<void> {
    return this.untilRestarted(node);
  }

  /** Kubernetes restarts the node. The system's own time to start begins only once its container runs. */
  async untilRestarted(node: ClusterNode, onRunning?: () => void): Promise<void> {
    const { replicas, startsWithinMs, hasLinkRules, signal } = this.#options;
    const replica = this.#replica(node);
    this.#rollouts.get(replica)?.abort(new Error('the run was cut short; the rollout completes by itself'));
    const wasDown = this.#down.delete(replica);
    const waitFor = (obstacle: Parameters<typeof untilClear>[0], withinMs: number, failure: 'late' | null) =>
      untilClear(obstacle, { withinMs, signal }).catch(({ message }: Error) => {
        // An interrupted run has nothing to undo here, and need not sit out the back-off.
        if (!signal.aborted) throw new NodeDidNotStart(node, message, failure);
      });
    // A container that exits at once may never be seen running.
    const hasStarted = (id = replica.status?.containerID): boolean => id !== undefined && id !== replica.endedContainer;
    await waitFor(() => (hasStarted() ? null : replica.obstacle), LONGEST_BACK_OFF_MS, null);
    if (wasDown && !signal.aborted) this.#record('processes.restart', node, replica.pod);
    onRunning?.();
    // Readiness may depend on a peer that another fault still holds.
    const isHeldUp = async () =>
      replica.state === 'running' && (replicas.some(({ state }) => state !== 'running') || hasLinkRules());
    await waitFor(async () => ((await isHeldUp()) ? null : replica.obstacle), startsWithinMs, 'late');
  }

  /** Does what `kubectl rollout restart` does. Resolves with the former pods' UIDs once all are replaced. */
  async rollingRestart(node: ClusterNode): Promise<readonly string[]> {
    const {
      session: { kubectl, watch },
      replicas,
      events,
      history,
      startsWithinMs,
      keepLogs,
    } = this.#options;
    const { workload } = this.#replica(node);
    const own = replicas.filter((replica) => replica.workload === workload);
    const path = `${workload.controller.kind.toLowerCase()}s/${workload.controller.metadata.name}`;
    const cancel = new AbortController();
    this.#rollouts.set(this.#replica(node), cancel);
    const signal = AbortSignal.any([cancel.signal, this.#options.signal]);

    const former = podsOf(workload, watch.items.values());
    const uids = former.map(({ metadata }) => metadata.uid);
    await this.#guard(own.slice(0, workload.unavailableInRollout), async () => {
      const { metadata, status } = await kubectl.get<Controller>(path);
      if ((status?.replicas ?? 0) > former.length)
        throw new Error(`${titleOf(workload.controller)} has pods outside the selection`);
      signal.throwIfAborted();
      for (const uid of uids) events.expected.add(uid);
      for (const replica of own) keepLogs(replica);
      const annotations = { 'kubectl.kubernetes.io/restartedAt': new Date().toISOString() };
      history.faultEvent({ f: 'pods.rolling-restart', value: { service: workload.service.name }, phase: 'invoked' });
      await kubectl.patch(path, { metadata: { uid: metadata.uid }, spec: { template: { metadata: { annotations } } } });
    });

    const replaced = () =>
      own.filter(({ pod, obstacle }) => obstacle === null && !uids.includes(pod!.metadata.uid)).length;
    for (let count = 0; count < own.length; count++) {
      const stalled = `the rollout is stuck at ${count} of ${own.length} pods`;
      await untilClear(() => (replaced() > count ? null : stalled), {
        withinMs: startsWithinMs + endsWithinMs(former[0]!),
        signal,
      });
    }
    return uids;
  }

  /** The UIDs of all pods in this node's workload, by a fresh request. */
  async podsBeside(node: ClusterNode): Promise<readonly string[]> {
    const { kubectl, options } = this.#options.session;
    const pods = await kubectl.list<Pod>('pods', options.selector);
    return podsOf(this.#replica(node).workload, pods).map(({ metadata }) => metadata.uid);
  }

  #replica({ index }: ClusterNode): Replica {
    return this.#options.replicas[index]!;
  }

  #disrupt<Result>(node: ClusterNode, action: (replica: Replica, pod: Pod, container: string) => Promise<Result>) {
    const replica = this.#replica(node);
    this.#options.keepLogs(replica);
    return this.#guard([replica], () => {
      this.#options.signal.throwIfAborted();
      if (replica.state === 'gone') throw new Error(`${node.name} does not run: ${replica.obstacle}`);
      return action(replica, replica.pod!, replica.status!.containerID!);
    });
  }

  #record(f: string, node: ClusterNode, pod: Pod | undefined): void {
    this.#options.history.faultEvent({
      f,
      value: { node: node.name, pod: pod?.metadata.name ?? null },
      phase: 'invoked',
    });
  }
}
