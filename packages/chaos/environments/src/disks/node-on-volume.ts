import { diskEvents, type HistoryRecorder, NodeDidNotStart } from '@qflow/core';
import type { NodeProcess } from '../deployment/node-process.ts';
import { FuseVolume } from './fuse-volume.ts';

/** A node on a FUSE volume powers it on at each start. Any other node stays as it is. */
export function onItsVolume(process: NodeProcess, history: Pick<HistoryRecorder, 'faultEvent'>): NodeProcess {
  const { node, volume, specification } = process;
  if (!(volume instanceof FuseVolume)) return process;
  const record = (f: string, value: Readonly<Record<string, string>>): void =>
    history.faultEvent({ f, value: { node: node.name, ...value }, phase: 'invoked' });
  volume.onBroken = (reason) => record(diskEvents.broken, { reason });
  const giveUp = ({ message }: Error): never => {
    volume.onBroken(message);
    throw new NodeDidNotStart(node, message, 'exited');
  };

  const start: NodeProcess['start'] = async (runs, mayGoOn) => {
    // A target may write files while it builds the command. After the mount, the node would not see them.
    void specification.arguments;
    await volume.powerOn().catch(giveUp);
    try {
      await process.start(runs, mayGoOn);
    } catch (error) {
      if (!(error instanceof NodeDidNotStart) || error.failure === null) throw error;
      const damage = await volume.repair().catch(giveUp);
      if (damage === undefined) throw error;
      record(diskEvents.repaired, { damage, refusal: error.message, failure: error.failure });
      return start(runs, mayGoOn);
    }
    await volume.started().catch(giveUp);
  };
  return { ...process, start };
}
