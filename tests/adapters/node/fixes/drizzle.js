import { count, eq } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import { getTableConfig, integer, pgTable, serial, unique } from 'drizzle-orm/pg-core';
import { refuseIf, restOf } from './rules.js';

const cards = pgTable('Cards', { id: integer(), cents: integer() });
const seats = pgTable('seats', { id: serial() });
const likes = pgTable('likes', { id: serial(), likedCard: integer('card_id') }, (table) => [
  ...ofFixes(table, unique),
  // index of likes
]);
const ofFixes = () => [];
const db = drizzle(process.env.DATABASE_URL, { schema: { cards } });
export const close = () => db.$client.end();

export function migrate(run) {
  const keys = getTableConfig(likes).uniqueConstraints.map(({ columns }) => `, unique (${columns[0].name})`);
  return run(`create table likes (id serial primary key, card_id int ${keys.join('')})`);
}

export const routes = {
  async spend(id) {
    const where = eq(cards.id, id);
    const [card] = await db.select().from(cards).where(where); // lock after: .where(where)
    const values = { cents: restOf(card) };
    await db.update(cards).set(values).where(where);
  },
  async findFirst(id) {
    const where = eq(cards.id, id);
    const card = await db.query.cards.findFirst({ where }); // lock where: where
    const values = { cents: restOf(card) };
    await db.update(cards).set(values).where(where);
  },
  async like(likedCard) {
    refuseIf((await db.select().from(likes).where(eq(likes.likedCard, likedCard))).length > 0);
    await db.insert(likes).values({ likedCard });
  },
  async seat() {
    refuseIf((await db.select({ all: count() }).from(seats))[0].all > 0);
    await db.insert(seats).values({});
  },
};
