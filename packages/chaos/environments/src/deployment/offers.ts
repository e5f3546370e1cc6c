import {
  type Capability,
  clockJumped,
  cpuExhausted,
  DISK_RESTORE,
  descriptorsExhausted,
  type Environment,
  EXTENSION_CONTROLS,
  EXTENSION_HELPERS,
  FUSE_DISK,
  harmNamed,
  harms,
  memoryLimited,
  processorTaken,
  WIPE_ON_REQUEST,
} from '@qflow/core';
import { whyNoClockJumps, whyNoCpuExhaustion, whyNothingIsLimited, whyThreadsAreUnknown } from '@qflow/host';
import { whyNoFuse } from '../disks/mount.ts';

/** The harm of the table that can be done to any cluster on this machine, whatever network is between its nodes. */
export function deployedOffers(): readonly Capability[] {
  const lacks = deployedLacks();
  return harms
    .map(({ name }) => name)
    .filter((name) => !name.startsWith('links.') || name.startsWith('links.message-'))
    .concat(FUSE_DISK, WIPE_ON_REQUEST, DISK_RESTORE)
    .filter((name) => !(name in lacks))
    .concat(EXTENSION_CONTROLS, EXTENSION_HELPERS);
}

/** What of it takes more than this machine has, with the reason. */
export function deployedLacks(): NonNullable<Environment['lacks']> {
  const [unlimited, unknown] = [whyNothingIsLimited(), whyThreadsAreUnknown()];
  const [noCpu, noClock, noFuse] = [whyNoCpuExhaustion(), whyNoClockJumps(), whyNoFuse()];
  return {
    ...(noCpu === null ? {} : { [cpuExhausted.name]: noCpu }),
    ...(noClock === null ? {} : { [clockJumped.name]: noClock }),
    ...(noFuse === null ? {} : { [FUSE_DISK]: noFuse }),
    ...(unlimited === null ? {} : { [descriptorsExhausted.name]: unlimited, [memoryLimited.name]: unlimited }),
    ...(unknown === null ? {} : { [processorTaken.name]: unknown }),
  };
}

/** For a plan: the capabilities that have no entry in the table. */
export const deployedCommands: NonNullable<Environment['commands']> = {
  [FUSE_DISK]: 'mount -t fuse over the data directory of the node, in a mount namespace that ends with the run',
  [DISK_RESTORE]: 'cp -a <a copy from before the first fault> <data directory of the node>',
  [WIPE_ON_REQUEST]: harmNamed('disks.wipe')!.command!,
};
