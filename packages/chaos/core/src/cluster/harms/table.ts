import { clockJumped } from './clock-jumped.ts';
import { clockSkewed } from './clock-skewed.ts';
import { connectionsHeld } from './connections-held.ts';
import { cpuExhausted } from './cpu-exhausted.ts';
import { descriptorsExhausted } from './descriptors-exhausted.ts';
import { diskFull } from './disk-full.ts';
import { diskSlowed } from './disk-slowed.ts';
import { diskWiped } from './disk-wiped.ts';
import type { Harm, LastingHarm } from './harm.ts';
import { killed } from './killed.ts';
import { linksRuled } from './links-ruled.ts';
import { logFlipped } from './log-flipped.ts';
import { logTorn } from './log-torn.ts';
import { memoryLimited } from './memory-limited.ts';
import { paused } from './paused.ts';
import { processorTaken } from './processor-taken.ts';
import { restarted } from './restarted.ts';
import { slowed } from './slowed.ts';
import { stopArmed } from './stop-armed.ts';
import { terminated } from './terminated.ts';

const table = [
  killed,
  terminated,
  paused,
  slowed,
  restarted,
  diskWiped,
  logTorn,
  logFlipped,
  diskSlowed,
  clockSkewed,
  diskFull,
  stopArmed,
  ...linksRuled,
  descriptorsExhausted,
  memoryLimited,
  processorTaken,
  connectionsHeld,
  cpuExhausted,
  clockJumped,
] as const;

/** What an environment can do, and what a fault may need. Environments and targets add names of their own. */
export type Capability = (typeof table)[number]['name'] | (string & {});

/** The capabilities that fit any system. */
export const harms: readonly Harm<Capability>[] = table;

/** Harm that is put on nodes, and lasts until it is lifted. */
export const lastingHarms: readonly LastingHarm<Capability>[] = table.filter((harm) => 'level' in harm);

/**
 * The names of all harm: compared as data before anything is deployed, so that an experiment that cannot run here says so
 * instead of passing.
 */
export const capabilities: readonly Capability[] = harms.map(({ name }) => name);

/** @param more the capabilities of a target's extension */
export const harmNamed = (name: string, more: readonly Harm[] = []): Harm | undefined =>
  [...harms, ...more].find((harm) => harm.name === name);
