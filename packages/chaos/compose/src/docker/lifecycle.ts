import { once } from 'node:events';
import { type ClusterNode, NodeDidNotStart, type ProcessControl } from '@qflow/core';
import { hostClock, NodeIsDown, NodeIsUp, startsWithinHint, until } from '@qflow/host';
import type { Access } from './access.ts';
import type { Container } from './container.ts';
import type { ProjectEgress } from './egress.ts';
import { stateOf } from './inspection.ts';
import type { Site } from './project.ts';

/** Kills, stops, pauses and starts containers. Docker applies no restart policy after `kill` or `stop`. */
export function lifecycle(
  { request, logs, keeper }: Site,
  containers: readonly Container[],
  access: Access,
  egress: ProjectEgress,
  restartsWithinMs: () => number,
) {
  const of = ({ index }: ClusterNode): Container => containers[index]!;
  const state = async (node: ClusterNode) => stateOf(await of(node).refresh());
  const record = (action: string, node: ClusterNode): void =>
    request.history.faultEvent({
      f: `processes.${action}`,
      value: { node: node.name, process: { ...of(node).identity() } },
      phase: 'invoked',
    });

  async function begin(action: string, node: ClusterNode): Promise<Container> {
    if ((await state(node)) === 'gone') throw new NodeIsDown(node, action);
    if (action !== 'terminate') record(action, node);
    return of(node);
  }

  async function end(action: 'kill' | 'terminate', node: ClusterNode) {
    const container = await begin(action, node);
    const [beganMs, before] = [performance.now(), container.exits.length];
    container.setServing(false);
    const signalled = once(keeper.events, `${container.id} kill`);
    const ending = container.inject('down', [action === 'kill' ? 'kill' : 'stop'], ['start']);
    // A request is held open until shortly after this record, and a busy engine may send the signal much later than asked.
    if (action === 'terminate') await Promise.race([signalled, ending]).then(() => record(action, node));
    await ending;
    const tookMs = performance.now() - beganMs;
    const hasExited = async () => (await state(node)) === 'gone' && container.exits.length > before;
    await until(hostClock, hasExited, { withinMs: Infinity });
    return { exitCode: container.exits[before]!.exitCode, tookMs };
  }

  /** Resolves once the node serves again, under the rules of its links. */
  async function startAgain(
    node: ClusterNode,
    onRunning: () => void = () => undefined,
    mayGoOn?: () => boolean,
  ): Promise<void> {
    const container = of(node);
    const [before, withinMs] = [container.exits.length, restartsWithinMs()];
    container.setServing(false);
    await container.inject('down', ['start'], ['start']);
    onRunning();
    await container.restore('down');
    async function serves(): Promise<boolean> {
      const isReady = (await state(node)) === 'running' && (await access.isReady(container).catch(() => false));
      const exit = container.exits[before];
      if (exit !== undefined) throw new NodeDidNotStart(node, exit.how + (await logs.quote(container.id)), 'exited');
      return isReady;
    }
    let isServing = await until(hostClock, serves, { withinMs });
    while (!isServing && mayGoOn?.()) isServing = await until(hostClock, serves, { withinMs: 1_000 });
    if (isServing) return container.setServing(true);
    const why = `it did not serve within ${withinMs / 1_000} s (${startsWithinHint})`;
    throw new NodeDidNotStart(node, why + (await logs.quote(container.id)), 'late');
  }

  const restart: typeof startAgain = (node, ...rest) =>
    egress.duringRestart(node.name, () => startAgain(node, ...rest));

  const processes: ProcessControl = {
    state,
    identityOf: (node) => of(node).identity(),
    kill: async (node) => void (await end('kill', node)),
    terminate: (node) => end('terminate', node),
    pause: async (node) => (await begin('pause', node)).inject('pause', ['pause'], ['unpause']),
    resume: async (node) => (await begin('resume', node)).restore('pause'),
    async start(node, options) {
      const found = await state(node);
      if (found !== 'gone') throw new NodeIsUp(node, found);
      await restart(node, undefined, options?.mayGoOn);
      record('restart', node);
    },
  };
  return { processes, restart };
}
