import { expect, test } from 'vitest';
import { placesWithCallers } from './callers.ts';

const place = (file: string, caller = 'pay.js') => ({ file, line: 1, callers: [{ file: caller, line: 2 }] });

test.each([
  ['a handler stands alone', [place('feedback.js')], ['feedback.js:1']],
  ['a data layer has its callers', [place('BillRepository.ts')], ['BillRepository.ts:1, from pay.js:2']],
  [
    'an installed package has its callers',
    [place('node_modules/shop/a.js', 'node_modules/shop/b.js')],
    ['node_modules/shop/a.js:1, from shop/b.js:2'],
  ],
  [
    'a line that two calls share has the callers of both',
    [place('a.js'), place('a.js', 'refund.js')],
    ['a.js:1, from pay.js:2', 'a.js:1, from refund.js:2'],
  ],
  [
    'the calls within a layer are left out',
    [{ file: 'db.js', callers: [{ file: 'db.js' }, { file: 'pay.js' }] }],
    ['db.js, from pay.js'],
  ],
])('%s', (_, places, texts) => {
  expect(placesWithCallers({ places })).toEqual(texts);
});
