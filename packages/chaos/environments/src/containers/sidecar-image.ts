import { spawnSync } from 'node:child_process';
import { dirname, resolve } from 'node:path';
import { findProgram } from '@qflow/host';

/** `node` and `nft` are required. The relay needs `ip`, `tc` and `ethtool`; `ss` resets idle connections. */
export const sidecarPrograms = ['node', 'nft', 'ip', 'tc', 'ethtool', 'ss'] as const;

export const sidecarDockerfile = 'FROM node:26-alpine\nRUN apk add --no-cache nftables iproute2 ethtool\n';

/** A file of this machine, and its path in an image. */
type HostFile = readonly [file: string, path: string];

/** A program of this Linux machine, followed by its libraries, for an image that lacks it. Empty where it is not installed. */
export function hostFilesOf(name: string): readonly HostFile[] {
  const program = name === 'node' ? process.execPath : findProgram(name, '/usr/sbin:/usr/bin:/sbin:/bin', '/');
  if (program === undefined || process.platform !== 'linux') return [];
  const { stdout } = spawnSync('ldd', [program], { encoding: 'utf8' });
  return [[program, `/usr/bin/${name}`], ...librariesIn(stdout ?? '')];
}

/**
 * The libraries that `ldd` has listed. An image lacks this machine's `ld.so.cache` and `LD_LIBRARY_PATH`, so they all go beside
 * the C library, where the loader always looks. The loader itself is named by a whole path, and keeps it.
 */
export function librariesIn(listing: string): readonly HostFile[] {
  const lines = [...listing.matchAll(/(?:(\S+) => )?(\/\S+) \(0x/g)];
  const libraries = lines.map(([, name, file]) => ({ file: file!, name: name ?? file! }));
  const libc = libraries.find(({ name }) => name.startsWith('libc.'));
  const folder = libc === undefined ? '/lib' : dirname(libc.file);
  return libraries.map(({ file, name }) => [file, resolve(folder, name)]);
}
