import open from 'knex';
import { refuseIf, restOf } from './rules.js';

const knex = open({ client: 'pg', connection: process.env.DATABASE_URL });
const db = knex;
export const close = () => knex.destroy();
export const migrate = () =>
  knex.schema.createTable('likes', (table) => {
    table.increments();
    table.integer('card_id');
    // index of likes
  });

export async function cardOf(from, id) {
  return await from('Cards').where({ id }).first();
}
export const show = (id) => cardOf(db, id);

const withOwner = (from) => from('Cards as myCard').leftJoin('owners', 'owners.id', 'myCard.owner_id');

export const routes = {
  async spend(id) {
    const card = await db('Cards').where('id', id).first('cents'); // lock after: .where('id', id)
    await db('Cards').update('cents', restOf(card)).where({ id });
  },
  async join(id) {
    const card = await withOwner(db).where('myCard.id', id).first(); // lock after: .where('myCard.id', id)
    await db('Cards').update('cents', restOf(card)).where({ id });
  },
  async getter(id) {
    const card = await cardOf(db, id); // lock where: { id }
    await db('Cards').update('cents', restOf(card)).where({ id });
  },
  async like(id) {
    refuseIf(await db('likes').where({ card_id: id }).first());
    await db('likes').insert({ card_id: id });
  },
  async seat() {
    refuseIf((await db('seats').count())[0].count > 0);
    await db('seats').insert({});
  },
};
