import { Bind, ConflictException, Controller, type INestApplication, Module, Param, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import request from 'supertest';
import { actions, store } from '../cards.js';

@Controller('cards/:id')
class Cards {
  @Post('spend')
  @Bind(Param('id'))
  async spend(id: string) {
    if ((await actions.spend(id)) === 409) throw new ConflictException();
  }

  @Post('redeem')
  @Bind(Param('id'))
  async redeem(id: string) {
    if ((await actions.redeem(id)) === 409) throw new ConflictException();
  }
}

@Module({ controllers: [Cards] })
class Shop {}

let app: INestApplication;

beforeAll(async () => {
  app = await NestFactory.create(Shop, { logger: false });
  await Promise.all([app.init(), store.open()]);
}, 60_000);
afterAll(() => Promise.all([app.close(), store.close()]));

test.each(['spend', 'redeem'])('%s empties a card', async (name) => {
  const id = await store.create();
  await request(app.getHttpServer()).post(`/cards/${id}/${name}`).expect(201);
  expect(await store.balance(id)).toBe(0);
});
