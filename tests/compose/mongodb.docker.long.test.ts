import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { findProgram } from '@qflow/host';
import { expect, test } from 'vitest';
import { root } from '../workspaces.ts';
import { workspace } from './workspace.ts';

test.each([
  [0, 'fail'],
  [1, 'pass'],
])(
  'with FIXED=%i, a race on a replica set with a login gets the verdict %s',
  async (fixed, verdict) => {
    const { run, results, read, write } = workspace('application');
    const prefix = join(realpathSync(findProgram('mongod', process.env.PATH)!), '../..');
    write('.env', `FIXED=${fixed}\nMODULES=${join(root, 'node_modules')}\nMONGODB=${prefix}\n`);
    const target = { compose: 'mongodb.yaml', entry: 'web:3000', operations: { vote: 'POST /votes' } };
    const { output } = await run({ target }, 'races/vote');

    expect(results(), output).toMatchObject([{ verdict }]);
    expect(output + read('out/result.json')).not.toContain('Zq81mmTr7kLw');
  },
  300_000,
);
