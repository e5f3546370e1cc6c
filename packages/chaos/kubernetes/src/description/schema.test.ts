import { expect, test } from 'vitest';
import { notes } from '../../../../../tests/kubernetes/manifests.ts';
import { descriptionSchema } from './schema.ts';

test.each([
  [{ namespace: 'shop', selector: 'a=b' }, 'never assumed'],
  [{ context: 'a', namespace: 'shop' }, 'label selector'],
  [{ context: 'a', namespace: 'shop', manifests: '.' }, 'needs either'],
])('the cluster %j is refused', (kubernetes, message) => {
  expect(descriptionSchema.safeParse({ kubernetes, ...notes }).error?.issues[0]?.message).toContain(message);
});
