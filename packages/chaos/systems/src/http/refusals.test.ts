import { expect, test } from 'vitest';
import { isRefusal } from './refusals.ts';
import { responseKeys } from './request-schemas.ts';

test.each([
  ['STALE', '{"errors":[{"code":"STALE"}]}', '{"code":"NOT_STALE","STALENESS":1,"cache":"stale"}'],
  ['STALE', '"no:\\nSTALE"', '"nSTALE"'],
  ['conflict', '{"conflict": true}', '{"conflict": false}'],
  ['userErrors', '{"userErrors":[{}]}', '{"userErrors":[],"id":1}'],
  ['"code": 41', '{"code":41}', '{"code":410}'],
  ['ungültig', '"ung\\u00fcltig"', '"ungültige"'],
  ['库存不足', '"商品库存不足了"', '"库存"'],
  ['sold out (sorry).', '<p>sold out (sorry).</p>', 'sold out sorry!'],
])('%s refuses with %s, and not with %s', (text, refusing, accepting) => {
  expect(isRefusal({ status: 200, text: refusing }, [409, text])).toBe(true);
  expect(isRefusal({ status: 200, text: accepting }, [409, text])).toBe(false);
});

test('a text counts in a 4xx, and never in an outage', () => {
  expect([422, 500].map((status) => isRefusal({ status, text: 'STALE' }, ['STALE']))).toEqual([true, false]);
});

test('a quoted status is a status', () => {
  expect(responseKeys.refused.parse(['409', 412, 'STALE'])).toEqual([409, 412, 'STALE']);
});

test.each(['503', 200, '4xx', '409, 412', '400-499', ' ', '', true])('%j is a mistake', (entry) => {
  expect(responseKeys.refused.safeParse(entry).error?.issues[0]?.message).toContain('must be a status from 400 to 499');
});
