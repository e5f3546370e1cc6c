import { createRequire } from 'node:module';

const send = createRequire(import.meta.url)('./card.js');

test('spend', ({ task }) => {
  expect(task.meta.isOfOwnRunner).toBe(true);
  return send('spend');
});
