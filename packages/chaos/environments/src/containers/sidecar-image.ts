import { spawnSync } from 'node:child_process';
import { findProgram } from '@qflow/host';

/** `node` and `nft` are required. The relay needs `ip`, `tc` and `ethtool`; `ss` resets idle connections. */
export const sidecarPrograms = ['node', 'nft', 'ip', 'tc', 'ethtool', 'ss'] as const;

export const sidecarDockerfile = 'FROM node:26-alpine\nRUN apk add --no-cache nftables iproute2 ethtool\n';

/** A program of this Linux machine, followed by its libraries, for an image that lacks it. Empty where it is not installed. */
export function hostFilesOf(name: string): readonly string[] {
  const program = name === 'node' ? process.execPath : findProgram(name, '/usr/sbin:/usr/bin:/sbin:/bin', '/');
  if (program === undefined || process.platform !== 'linux') return [];
  const { stdout } = spawnSync('ldd', [program], { encoding: 'utf8' });
  return [program, ...(stdout?.match(/\/\S+(?= \()/g) ?? [])];
}
