import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { type CloneControl, type CloneKind, type ClusterNode, type MeansTable, STRANGERS, TWINS } from '@qflow/core';
import { observeAt } from '../deployed-nodes.ts';
import type { Infrastructure } from '../infrastructure.ts';
import type { CloneNetwork } from '../network.ts';
import { type NodeProcess, nodeProcess } from '../node-process.ts';
import { copyAtRest } from './backups.ts';

interface Clone {
  readonly model: NodeProcess;
  readonly kind: CloneKind;
  /** Its undo waits for this, so that no copy appears afterwards. */
  preparing?: Promise<void>;
  network?: CloneNetwork;
  process?: NodeProcess;
}

/** Twins and strangers. Their processes carry the mark of the deployment, and their copies lie in its private directory. */
export function cloneControl(
  {
    request: { target, history },
    runtime,
    network,
    prepared,
    logs,
    journal,
    watchdog,
    privateDirectory,
  }: Infrastructure,
  nodeOf: (node: ClusterNode) => NodeProcess,
): { readonly control: CloneControl; readonly means: MeansTable } {
  const clones = new Map<string, Clone>();
  const counts = new Map<string, number>();
  const copyOf = (name: string): string => join(privateDirectory, name);
  const isRunning = (name: string): boolean => (clones.get(name)?.process?.state() ?? 'gone') !== 'gone';

  function cloneNamed(name: string): Clone {
    const clone = clones.get(name);
    if (clone === undefined) throw new Error(`${name} has been ended`);
    return clone;
  }

  async function prepare(name: string, clone: Clone): Promise<void> {
    const { node, specification } = clone.model;
    const [folder, copy] = [resolve(specification.ownDirectory ?? specification.dataDirectory), copyOf(name)];
    await copyAtRest(clone.model, folder, copy);
    if (clone.kind === STRANGERS) await specification.renewIdentity!(copy);
    clone.network = await network.clone!({ index: node.index, isTwin: clone.kind === TWINS, folder, copy });
  }

  function processOf(name: string, { model, network: own }: Clone): NodeProcess {
    // The hooks and the file of faults belong to the model.
    const { harmFile, afterExit, ...specification } = model.specification;
    return nodeProcess({
      node: { ...model.node, name },
      specification: { ...specification, ...specification.ofRestart?.() },
      volume: model.volume,
      runtime,
      terms: { startsWithinMs: model.timeoutMs?.() ?? target.startsWithinMs },
      logs,
      register: journal.register,
      uncared: () => watchdog.lost() ?? (clones.has(name) ? null : 'its fault has ended'),
      wrap: async (command) => own!.wrap(command, command.directory),
      onListening: (listening) => own!.lead(listening),
      observe: (endpoint) => observeAt(model.node, endpoint, prepared, 1_000),
      onExit: async () => undefined,
    });
  }

  async function lift(name: string): Promise<void> {
    const [clone, wasRunning] = [clones.get(name), isRunning(name)];
    if (clone === undefined) return;
    clones.delete(name);
    await clone.preparing?.catch(() => undefined);
    if (wasRunning) await clone.process!.instance().signal('SIGKILL');
    await clone.process?.exited();
    await clone.network?.close();
    await rm(copyOf(name), { recursive: true, force: true });
  }

  const control: CloneControl = {
    newClone(model, kind) {
      const stem = kind === TWINS ? `twin-of-${model.name}` : 'stranger';
      const count = (counts.get(stem) ?? 0) + 1;
      counts.set(stem, count);
      const name = kind === TWINS && count === 1 ? stem : `${stem}-${count}`;
      clones.set(name, { model: nodeOf(model), kind });
      return { undo: 'lift', harm: kind, on: name, process: network.links.holder('cut')! };
    },
    prepare(name) {
      const clone = cloneNamed(name);
      clone.preparing = prepare(name, clone);
      return clone.preparing;
    },
    async start(name) {
      const clone = cloneNamed(name);
      clone.process = processOf(name, clone);
      history.faultEvent({ f: clone.kind, value: { node: clone.model.node.name, clone: name }, phase: 'invoked' });
      await clone.process.start();
    },
    isRunning,
    sent: (name) => cloneNamed(name).network!.sent(),
  };
  return { control, means: { [TWINS]: { lift }, [STRANGERS]: { lift } } };
}
