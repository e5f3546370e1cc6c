import { PrismaPg } from '@prisma/adapter-pg';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { supertest } from '../clients.js';
import { PrismaClient } from './generated/client.ts';

const db = new PrismaClient({ adapter: new PrismaPg({ connectionString: process.env.DATABASE_URL }) });

const post = supertest({
  spend: (id) =>
    db.$transaction(async ({ card }) => {
      const where = { id: Number(id) };
      const { balance } = await card.findUniqueOrThrow({ where });
      if (balance < 10) return 409;
      await card.update({ where, data: { balance: balance - 10 } });
      return 200;
    }),
  async redeem(id) {
    const where = { id: Number(id), balance: { gte: 10 } };
    const { count } = await db.card.updateMany({ where, data: { balance: { decrement: 10 } } });
    return count === 1 ? 200 : 409;
  },
});

beforeAll(() => db.$executeRaw`create table if not exists "Card" (id serial primary key, balance int not null)`);
afterAll(() => db.$disconnect());

test.for(['spend', 'redeem'])('%s empties a card', async (action) => {
  const { id } = await db.card.create({ data: { balance: 10 } });
  expect(await post(`/cards/${id}/${action}`)).toBe(200);
  expect(await db.card.findUnique({ where: { id } })).toMatchObject({ balance: 0 });
});
