import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '@qflow/host';
import { type Mount, startMount, whyNoFuse } from './mount.ts';

const canary = `const file = fs.openSync('canary', 'w');
fs.writeSync(file, 'synced');
fs.fsyncSync(file);
fs.writeSync(file, ' and unsynced');`;

/** Cuts the power under a small program. Resolves with null if exactly its synced bytes are left, or with the obstacle. */
export async function tryFuse(): Promise<string | null> {
  const obstacle = whyNoFuse();
  if (obstacle !== null) return obstacle;
  let [folder, mount]: [string?, Mount?] = [];
  try {
    folder = await mkdtemp(join(tmpdir(), 'qflow-chaos-fuse-'));
    const [directory, after] = [join(folder, 'data'), join(folder, 'after')];
    await mkdir(directory);
    mount = await startMount({ directory });
    await mount.call('set', {});
    const program = mount.wrap({ executable: process.execPath, arguments: ['-e', canary] }, directory);
    await runProgram([program.executable, ...program.arguments]);
    await mount.call('crash', { keep: 'nothing', filesystem: 'xfs', seed: 0 }, after);
    const left = await readFile(join(after, 'canary'), 'utf8');
    return left === 'synced' ? null : `a trial power failure left "${left}" in place of "synced"`;
  } catch (error) {
    const { errors, message } = error as Error & { readonly errors?: string };
    return (errors || message).trim().split('\n')[0]!;
  } finally {
    await mount?.kill();
    if (folder !== undefined) await rm(folder, { recursive: true, force: true });
  }
}
