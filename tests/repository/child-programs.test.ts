import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { programs } from '../../scripts/programs.mjs';

// A checkout runs these programs without tree shaking, and the core with its schemas takes several times as long to load as Node.js.
test.each(Object.entries<string>(programs))(
  'the child program %s loads neither the core nor zod',
  async (_, source) => {
    const { metafile } = await build({
      absWorkingDir: fileURLToPath(new URL('../..', import.meta.url)),
      entryPoints: [source.replace('/src/', '/dist/').replace(/ts$/, 'js')],
      bundle: true,
      write: false,
      metafile: true,
      platform: 'node',
      format: 'esm',
    });

    expect(Object.keys(metafile.inputs).filter((input) => /chaos\/core\/|\/zod\//.test(input))).toEqual([]);
  },
);
