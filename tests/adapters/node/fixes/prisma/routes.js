import { readFileSync } from 'node:fs';
import { PrismaPg } from '@prisma/adapter-pg';
import { refuseIf, restOf } from '../rules.js';
import { PrismaClient } from './generated/client.ts';

const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: process.env.DATABASE_URL }) });
const db = prisma;
export const close = () => prisma.$disconnect();

// Prisma's migrations need an engine that it would download. `prisma generate` has checked the attribute.
const isUnique = readFileSync(new URL('schema.prisma', import.meta.url), 'utf8').includes('@@unique([likedCard])');
export const migrate = (run) =>
  run(`create table likes (id serial primary key, card_id int ${isUnique ? 'unique' : ''})`);

export const routes = {
  async spend(id) {
    const card = await db.card.findUnique({ where: { id } }); // lock where: id = ${id}
    await db.card.update({ where: { id }, data: { cents: restOf(card) } });
  },
  async like(likedCard) {
    refuseIf(await db.like.findFirst({ where: { likedCard } }));
    await db.like.create({ data: { likedCard } });
  },
  async seat() {
    refuseIf((await db.seat.count()) > 0);
    await db.seat.create({ data: {} });
  },
};
