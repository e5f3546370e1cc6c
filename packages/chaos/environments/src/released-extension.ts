import { relative } from 'node:path';
import type { Cluster, ClusterNode, CommandSpecification, DiskControl } from '@qflow/core';

/** Earlier releases had these controls on the cluster and its disks, where callers of `deploy` still look for them. */
export function releasedMembers(
  controls: Readonly<Record<string, unknown>>,
  disks: DiskControl,
): { disks: DiskControl } {
  const { seats, steps, witnesses, blocks } = controls as Pick<Cluster, 'seats' | 'steps' | 'witnesses'> &
    Pick<DiskControl, 'blocks'>;
  return {
    ...(seats !== undefined && { seats, steps, witnesses }),
    disks: { ...disks, ...(blocks !== undefined && { blocks }) },
  };
}

/** A target written for an earlier release names its own folder of blocks. */
export function withReleasedFolder(
  disks: DiskControl,
  fieldsOf: (node: ClusterNode) => Partial<CommandSpecification> & { inProcessBlocks?: string },
): DiskControl {
  const { files } = disks;
  if (files === undefined) return disks;
  const placeOf = (node: ClusterNode, folder: string): string => {
    if (folder !== 'blocks') return folder;
    const { blockDirectory, dataDirectory = '', inProcessBlocks = folder } = fieldsOf(node);
    return blockDirectory === undefined ? inProcessBlocks : relative(dataDirectory, blockDirectory);
  };
  return {
    ...disks,
    files: {
      damage: (node, folder, damage) => files.damage(node, placeOf(node, folder), damage),
      digests: (node, folder) => files.digests(node, placeOf(node, folder)),
    },
  };
}
