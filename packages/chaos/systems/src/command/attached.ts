import type { AttachedCommand, Capability, PreparedTarget, PrepareRequest } from '@qflow/core';
import { answering } from './answering.ts';
import type { SystemOptions } from './system.ts';

export interface AttachOptions {
  /** The processes, in the order of their nodes. Each is told apart by more than its pid. */
  readonly attach: readonly AttachedCommand[];
}

/** What can be undone to a process of somebody else's: it is ended only where every node says how it is started again. */
export const attachOffers = ({ attach }: AttachOptions): readonly Capability[] => [
  'processes.pause',
  'processes.slow',
  ...(attach.every(({ start }) => start !== undefined)
    ? (['processes.kill', 'processes.terminate', 'processes.restart'] as const)
    : []),
];

/** @param successors the processes that have taken the place of some, by the index of their node */
export const prepareAttached = (
  request: PrepareRequest,
  { attach }: AttachOptions,
  options: SystemOptions,
  successors: Map<number, number>,
): PreparedTarget => ({
  attach(index) {
    const found = attach[index];
    if (found === undefined) {
      throw new RangeError(`There are ${attach.length} processes to attach to, and none for node ${index + 1}`);
    }
    const pid = successors.get(index);
    const onStart = (started: number): unknown => successors.set(index, started);
    if (pid === undefined) return { ...found, onStart };
    // Of the one that was meant at first, this says nothing.
    const { startTime, ...others } = found;
    return { ...others, pid, onStart };
  },
  ...answering(request, options),
});
