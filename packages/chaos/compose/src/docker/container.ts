import { type ClusterNode, type ProcessIdentity, quoteOutput } from '@qflow/core';
import { hostClock } from '@qflow/host';
import { serialQueue } from '@qflow/host/child';
import { type Inspection, inspect, stateOf } from './inspection.ts';
import { jobHint, type Site } from './project.ts';

export type Container = ReturnType<typeof followContainer>;

/** An action of the Engine API on a container, such as `pause`, and its body. */
type Action = readonly [action: string, body?: object];

interface Listeners {
  /** It has started or exited. */
  onChange(): void;
  onExit(): Promise<unknown>;
  /** It has either done its work or given up, so the experiment can have no verdict. */
  onDoubt(reason: string): void;
}

/** Follows the engine's events, so that the history has every exit, also one that a restart policy covers up at once. */
export function followContainer(
  { keeper, logs, request, project }: Site,
  node: ClusterNode,
  first: Inspection,
  listeners: Listeners,
) {
  const { Id: id } = first;
  const { service, mayExit } = project.containers[node.index]!;
  const inTurn = serialQueue();
  const exits: { readonly exitCode: number; readonly how: string }[] = [];
  let [latest, lastRunning] = [first, first];
  /** An exit is unexpected only while the node serves. */
  let isServing = false;

  async function read(): Promise<Inspection> {
    latest = await inspect(keeper, id).catch((error: Error) => {
      if (!/no such container/i.test(error.message)) throw error;
      return { ...latest, State: { ...latest.State, Status: 'removed' } };
    });
    if (stateOf(latest) !== 'gone') lastRunning = latest;
    return latest;
  }

  async function recordExit(exitCode: number, time: number, isUnasked: boolean): Promise<void> {
    const mayBeDone = isUnasked && exitCode === 0 && mayExit === 'as-job';
    const isUnexpected = isUnasked && !mayBeDone && mayExit !== 'always';
    if (mayBeDone) {
      listeners.onDoubt(
        `${service} exited with code 0 ${jobHint}; if it has to keep running, say "services: { ${service}: { role: worker } }"`,
      );
    }
    const cause = latest.State.OOMKilled ? ', out of memory' : '';
    const hint = exitCode === 0 && request.history.injectionCount() === 0 ? ` ${jobHint}` : '';
    const how = `it ended with exit code ${exitCode}${cause}${hint}`;
    const output = isUnexpected && (await logs.end(id, time));
    const value = { exitCode, signal: null, ...(output && { unexpected: how + quoteOutput(output), output }) };
    request.history.nodeEvent({ node: node.name, event: 'process-exited', value, honest: true, time });
    await listeners.onExit().finally(() => exits.push({ exitCode, how }));
  }

  function onEvent(exitCode: number | null): void {
    const [time, isUnasked] = [hostClock.nowNs(), isServing];
    // Only a lost keeper makes this fail, and the cluster reports that.
    inTurn(async () => {
      await read();
      listeners.onChange();
      if (exitCode !== null) await recordExit(exitCode, time, isUnasked);
    }).catch(() => undefined);
  }
  keeper.events.on(`${id} start`, onEvent).on(`${id} die`, onEvent);

  const requestOf = ([action, ...body]: Action) => [`POST /containers/${id}/${action}`, ...body] as const;

  return {
    id,
    node,
    exits,
    /** Its settings before any fault. */
    original: first.HostConfig,
    latest: () => latest,
    refresh: () => inTurn(read),
    /** No process of this machine has this boot id, so nothing ever signals the pid. */
    identity: (): ProcessIdentity => ({
      pid: lastRunning.State.Pid,
      startTime: lastRunning.State.StartedAt,
      bootId: `docker:${id}`,
    }),
    setServing(serves: boolean): void {
      isServing = serves;
    },
    /** The keeper has the undo before the engine gets the fault. */
    inject: (key: string, fault: Action, undo: Action) =>
      keeper.call('inject', { key: `${id} ${key}`, fault: requestOf(fault), undo: requestOf(undo) }),
    restore: (key: string) => keeper.call('restore', `${id} ${key}`),
  };
}
