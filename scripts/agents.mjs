// Bundles the programs that are sent into containers, each into one module: nothing can be imported there.
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const root = fileURLToPath(new URL('..', import.meta.url));

/** Folder below src/ and dist/ → its package. */
const agents = {
  'containers/agent': 'packages/chaos/environments',
  'docker/folders': 'packages/chaos/compose',
  'docker/keeper': 'packages/chaos/compose',
};

/** The argument names one dist/ for all agents, as the published package has it. */
const [, , shared] = process.argv;

for (const [folder, place] of Object.entries(agents)) {
  await build({
    absWorkingDir: root,
    entryPoints: [join(place, 'src', folder, 'main.ts')],
    outfile: join(shared ?? join(place, 'dist'), folder, 'bundle.js'),
    bundle: true,
    platform: 'node',
    target: 'node18',
    format: 'esm',
    conditions: ['source'],
    logLevel: 'warning',
  });
}
