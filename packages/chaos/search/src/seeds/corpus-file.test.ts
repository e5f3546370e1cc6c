import { tmpdir } from 'node:os';
import { qflow } from '@qflow/targets';
import { expect, test } from 'vitest';
import { firstWorlds } from './corpus-file.ts';

const countOf = async (corpus: string | false | null): Promise<number> =>
  (await firstWorlds({ corpus, target: qflow() }, tmpdir())).length;

test('a search begins with the corpus of its target, also where its own file is new, but not with --no-corpus', async () => {
  expect([await countOf(null), await countOf('no-such-folder/corpus.json'), await countOf(false)]).toEqual([64, 64, 0]);
});

test('a folder is refused as a corpus', async () => {
  await expect(countOf('.')).rejects.toThrow('--corpus .: it cannot be read (EISDIR)');
});
