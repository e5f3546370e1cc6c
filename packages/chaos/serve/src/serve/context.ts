import type { KillSwitch } from '@qflow/core';
import type { Archive } from '../state/archive.ts';
import type { Store } from '../state/store.ts';
import type { Events } from './events.ts';
import type { StartJob } from './jobs.ts';
import type { Setup } from './setup.ts';

/** The machine, as the server uses it. Tests replace it. */
export interface Host {
  readonly startJob: StartJob;
  readonly killSwitch: KillSwitch;
  /** Undoes the faults and processes that a run has left. Resolves with whether all are gone. */
  recover(runId: string): Promise<boolean>;
  /** The ids of runs whose undo journals are still needed. */
  runsWithLeftovers(): readonly (string | null)[];
  warn(line: string): void;
}

/** The parts of a server that its queue, scheduler and routes share. */
export interface Context {
  readonly config: string;
  readonly setup: Setup;
  readonly store: Store;
  readonly archive: Archive;
  readonly events: Events;
  readonly host: Host;
}
