import { expect, test } from 'vitest';
import { deployment, notes } from '../kubernetes/manifests.ts';
import { listOf, testNamespace } from '../kubernetes/namespace.ts';

test('a search on sound manifests raises no alarm', async () => {
  const { describe, write, chaos } = await testNamespace();
  write('web.json', listOf(deployment('web')));
  describe(notes, { cluster: { manifests: 'web.json' } });
  const { code, out, error } = await chaos('explore --config chaos.json --runs 3 --seed 1 --no-shrink');

  expect([0, 3], out + error).toContain(code);
  expect(out).toMatch(/^run \d: pass/m);
}, 900_000);
