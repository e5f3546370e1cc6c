// Bundles the programs that are sent into containers or into the user's processes, each into one module: nothing can be imported there.
import { cpSync, rmSync } from 'node:fs';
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

const adapters = join(root, 'packages/chaos/adapters');
const built = join(shared ?? join(adapters, 'dist'), 'adapters');
rmSync(built, { recursive: true, force: true });
await build({
  absWorkingDir: root,
  entryPoints: { node: join(adapters, 'src/node/main.ts'), rewrite: join(adapters, 'src/node/entries/rewrite.ts') },
  outdir: built,
  outExtension: { '.js': '.cjs' },
  bundle: true,
  platform: 'node',
  // The application may run on an older Node.js than the tool.
  target: 'node12',
  format: 'cjs',
  logLevel: 'warning',
});
cpSync(join(adapters, 'python'), join(built, 'python'), {
  recursive: true,
  filter: (path) => !path.endsWith('__pycache__'),
});
