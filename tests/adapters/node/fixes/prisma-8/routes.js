import { readFileSync } from 'node:fs';
import postgres from '@prisma/orm-postgres/runtime';
import { contractFromJson } from '@prisma/orm-postgres/static';
import { refuseIf, restOf } from '../rules.js';

const textOf = (name) => readFileSync(new URL(name, import.meta.url), 'utf8');
const contract = contractFromJson(JSON.parse(textOf('contract.json')));
const db = postgres({ contract, url: process.env.DATABASE_URL });
export const close = () => db.close();

// `prisma contract emit` has checked the attribute.
const isUnique = textOf('contract.prisma').includes('@@unique([likedCard])');
export const migrate = (run) =>
  run(`create table likes (id serial primary key, card_id int ${isUnique ? 'unique' : ''})`);

export const routes = {
  async spend(id) {
    const card = await db.orm.public.Card.first({ id }); // lock after: .Card
    await db.orm.public.Card.where({ id }).updateFirst({ cents: restOf(card) });
  },
  async like(likedCard) {
    refuseIf(await db.orm.public.Like.first({ likedCard }));
    await db.orm.public.Like.create({ likedCard });
  },
  async seat() {
    refuseIf(await db.orm.public.Seat.first());
    await db.orm.public.Seat.create({});
  },
};
