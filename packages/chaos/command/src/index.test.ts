import { expect, test } from 'vitest';
import * as exported from './index.ts';

test('the package exports exactly the pinned names: each is a promise, so none may leave the list', async () => {
  await expect(`${Object.keys(exported).sort().join('\n')}\n`).toMatchFileSnapshot('../exports.txt');
});
