import { expect, test } from 'vitest';
import { routeFrom } from './routes.ts';

test.each([
  ['/cards/:id/', '/cards/{id}'],
  ['/cards/:id(\\d+)/spend', '/cards/{id}/spend'],
  ['/cards/:id/:part?', '/cards/{id}'],
  ['/cards/:id{/:part}', '/cards/{id}'],
  ['/cards/:id/:part', undefined],
  ['/cards/*', undefined],
])('with only an id, the pattern %s has the template %s', (pattern, template) => {
  expect(routeFrom(pattern, { id: '1' })?.template).toBe(template);
});
