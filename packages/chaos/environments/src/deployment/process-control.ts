import type { ClusterNode, HistoryRecorder, ProcessControl, ProcessIdentity, ProcessState } from '@qflow/core';
import type { ProcessSignal } from '@qflow/host';
import { NodeIsDown } from '@qflow/host';
import type { Json } from '@qflow/ports';
import type { NodeProcess } from './node-process.ts';

/** The default of `docker stop`. */
const graceMs = 10_000;

/** Signals to nodes, in whichever runtime. Each is in the history as soon as it is sent. */
export function processControl(
  nodeOf: (
    node: ClusterNode,
  ) => Pick<NodeProcess, 'instance' | 'identity' | 'state' | 'exited' | 'start'> &
    Partial<Pick<NodeProcess, 'specification' | 'link'>>,
  history: Pick<HistoryRecorder, 'faultEvent'>,
): ProcessControl {
  async function send(node: ClusterNode, name: ProcessSignal, action: string, leadsTo: ProcessState): Promise<void> {
    const instance = nodeOf(node).instance();
    if (!(await instance.signal(name))) {
      throw new NodeIsDown(node, action);
    }
    record(`processes.${action}`, node, instance.identity);
    await instance.until(leadsTo);
  }

  async function stop(node: ClusterNode): Promise<void> {
    const found = nodeOf(node);
    const [instance, signal] = [found.instance(), found.specification?.stopSignal];
    if (signal === undefined || instance.stop === undefined) return send(node, 'SIGTERM', 'terminate', 'gone');
    if (instance.state() === 'gone') throw new NodeIsDown(node, 'terminate');
    const stopping = instance.stop({ signal, port: found.link?.()?.port, graceMs });
    record('processes.terminate', node, instance.identity);
    await stopping;
    await instance.until('gone');
  }

  function record(f: string, node: ClusterNode, process: ProcessIdentity): void {
    history.faultEvent({ f, value: { node: node.name, process: { ...process } satisfies Json }, phase: 'invoked' });
  }

  return {
    identityOf: (node) => nodeOf(node).identity(),
    state: async (node) => nodeOf(node).state(),

    async kill(node) {
      await send(node, 'SIGKILL', 'kill', 'gone');
      await nodeOf(node).exited();
    },

    async terminate(node) {
      const startedMs = performance.now();
      await stop(node);
      const tookMs = performance.now() - startedMs;
      const { exitCode } = await nodeOf(node).exited();
      return { exitCode, tookMs };
    },

    pause: (node) => send(node, 'SIGSTOP', 'pause', 'paused'),
    resume: (node) => send(node, 'SIGCONT', 'resume', 'running'),

    async start(node, options) {
      await nodeOf(node).start(undefined, options?.mayGoOn);
      record('processes.restart', node, nodeOf(node).identity());
    },
  };
}
