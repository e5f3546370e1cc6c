import type { Harm } from './harm.ts';

/** Processor time of the threads of a process, in milliseconds, as the kernel counts it. */
export interface ThreadTimes {
  /** Of the thread that it began with, which serves whoever asks. */
  readonly servingMs: number;
  /** Of those that step far back behind that one: ten steps of `nice`, or as many as there are. */
  readonly steppedBackMs: number;
}

/** Work that takes all the processor time that there is, and how the kernel shares it out. */
export const processorTaken = {
  name: 'resources.processor',
  command: 'requests to the APIs of the nodes for work that only computes; undone by aborting them',
  undone: null,
  isOfMachine: true,
} as const satisfies Harm;
