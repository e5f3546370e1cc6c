import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { build } from 'esbuild';
import { programs } from '../../scripts/programs.mjs';
import { root } from '../workspaces.ts';

/**
 * Bundles a program of a test into `folder`, and resolves with its path. The programs that it may start lie beside it, as in the
 * published package. One file starts in half the time of dozens.
 */
export async function bundled(source: string, folder: string): Promise<string> {
  await build({
    absWorkingDir: root,
    entryPoints: { 'test/main': source, ...programs },
    outdir: join(folder, 'dist'),
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node24',
    conditions: ['source'],
    logLevel: 'error',
  });
  await writeFile(join(folder, 'dist/package.json'), '{ "type": "module" }');
  return join(folder, 'dist/test/main.js');
}
