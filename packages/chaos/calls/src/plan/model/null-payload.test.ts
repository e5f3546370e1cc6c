import { expect, test } from 'vitest';
import { hasNullPayload } from './null-payload.ts';

test.each([
  [{ data: { createMenu: { menu: null } }, extensions: { cost: 1 } }, true],
  [{ data: { createMenu: { menu: { id: 1 }, note: null } } }, false],
  [{ data: { createMenu: { menu: null, errors: [] } } }, false],
  [{ data: { deleteMenu: null } }, false],
  [{ data: { menu: {} } }, false],
  [{ data: null }, false],
  [undefined, false],
])('only a payload with nothing but nulls may be a refusal: %j', (body, expected) => {
  expect(hasNullPayload(body)).toBe(expected);
});
