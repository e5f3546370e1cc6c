import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { build, type Plugin } from 'esbuild';

/** A bug in the code that only a real node runs. */
export interface HostBug {
  /** Below the sources of the node. */
  readonly file: string;
  readonly change: readonly [sound: string, broken: string];
}

const inPackages = (path: string): string => fileURLToPath(new URL(`../../../../${path}`, import.meta.url));

/** Builds the program of a node with one bug, beside the files that such a program loads. The caller removes it. */
export async function seededNode({ file, change: [sound, broken] }: HostBug): Promise<string> {
  const source = inPackages(`qflow/node/src/${file}`);
  const parts = readFileSync(source, 'utf8').split(sound);
  if (parts.length !== 2) throw new Error(`${file} must hold "${sound}" exactly once`);
  const seeding: Plugin = {
    name: 'seeding',
    setup: ({ onLoad }) =>
      onLoad({ filter: /\.ts$/ }, ({ path }) =>
        path === source ? { contents: parts.join(broken), loader: 'ts' } : null,
      ),
  };
  const outfile = inPackages(`qflow/testkit/dist/bundle/seeded-${process.pid}.cjs`);
  await build({
    entryPoints: [inPackages('qflow/target/src/qflow/harmed-node/main.ts')],
    outfile,
    bundle: true,
    platform: 'node',
    target: 'node24',
    conditions: ['source'],
    external: ['@chainsafe/blst'],
    define: { 'import.meta.url': 'bundleUrl' },
    banner: { js: '"use strict";const bundleUrl=require("node:url").pathToFileURL(__filename).href;' },
    logLevel: 'error',
    plugins: [seeding],
  });
  return outfile;
}
