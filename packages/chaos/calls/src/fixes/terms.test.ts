import { expect, test } from 'vitest';
import { termOf, type Use } from './terms.ts';

// Whether a term runs is tested in `tests/adapters/terms.long.test.ts`.
const use = { source: 'return self.card', table: 'Cards', relation: '"Cards"', columns: ['card_id'] } as unknown as Use;

test('where the source shows no model, the change is given in SQL', () => {
  expect([termOf('django', 'lock', use), termOf('drizzle', 'unique-index', use)]).toMatchObject([
    { library: 'sql', code: 'SELECT * FROM "Cards" WHERE … FOR UPDATE' },
    { library: 'sql', code: 'ALTER TABLE "Cards" ADD UNIQUE (card_id)' },
  ]);
});

test.each([
  ['django', 'card = Member.objects.get(pk=1).card'],
  ['sqlalchemy', 'card = session.get(Member, 1).card'],
] as const)('%s locks a related row by a query of its own', (library, source) => {
  expect(termOf(library, 'lock', { ...use, source, model: 'Card' }).form).toBe('own query');
});
