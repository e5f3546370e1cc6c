import type { DataLibrary } from '@qflow/core';
import { expect, test } from 'vitest';
import { modelOf, propertyOf } from './models.ts';

const textsOf = (text: string) => [{ path: '/shop/models.py', text, isTest: false }];

test.each<[DataLibrary, string, string, string | undefined]>([
  ['django', 'shop_giftcard', 'class GiftCard(Model):\n    owner = models.ForeignKey(User)', 'owner'],
  ['django', 'cards', 'class GiftCard(Model):\n    by = Field(db_column="owner_id")\n    db_table = "cards"', 'by'],
  ['sqlalchemy', 'gift_card', 'class GiftCard(SQLModel, table=True):\n    owner_id: int', 'owner_id'],
  ['typeorm', 'gift_card', '@Entity()\nexport class GiftCard {\n  @Column()\n  ownerId!: number;', 'ownerId'],
  [
    'typeorm',
    'cards',
    "@Entity({ name: 'cards' })\nclass GiftCard {\n  @JoinColumn({ name: 'owner_id' })\n  by: User;",
    'by',
  ],
  ['typeorm', 'cards', "@Entity('cards')\nclass GiftCard extends Owned {}", undefined],
  ['drizzle', 'cards', "const GiftCard = pgTable(\n  'cards',\n  { by: integer('owner_id') })", 'by'],
  ['prisma', 'GiftCard', 'model GiftCard {\n  by Int @map("owner_id")\n}', 'by'],
  ['sequelize', 'GiftCards', 'class GiftCard extends Model {\n  declare id: number;\n  ownerId: number;', 'ownerId'],
])('%s: the table %s has its model, and owner_id its property (%#)', (library, table, text, property) => {
  const model = modelOf(table, library, textsOf(text));

  expect([model?.name, model && propertyOf('owner_id', model)]).toEqual(['GiftCard', property]);
});

test('a table that two models may stand for has none', () => {
  expect(modelOf('cards', 'drizzle', textsOf("a = pgTable('cards'); b = pgTable('cards')"))).toBeUndefined();
});
