// Each library spends from a card in two statements, without a transaction, over a pool.
const url = process.env.DATABASE_URL;

exports.knex = () => {
  const db = require('knex')({ client: 'pg', connection: url });
  async function spend(id) {
    const { cents } = await db('cards').where({ id }).first(); // the read of knex
    await db('cards')
      .where({ id })
      .update({ cents: cents - 10 });
  }
  return { spend, close: () => db.destroy() };
};

exports.sequelize = () => {
  const { Sequelize, DataTypes } = require('sequelize');
  const db = new Sequelize(url, { logging: false });
  const Card = db.define('card', { cents: DataTypes.INTEGER }, { timestamps: false });
  async function spend(id) {
    const card = await Card.findByPk(id); // the read of sequelize
    await card.update({ cents: card.cents - 10 });
  }
  return { spend, close: () => db.close() };
};

exports.typeorm = async () => {
  const { DataSource, EntitySchema } = require('typeorm');
  const columns = { id: { type: Number, primary: true }, cents: { type: Number } };
  const Card = new EntitySchema({ name: 'cards', columns });
  const db = await new DataSource({ type: 'postgres', url, entities: [Card] }).initialize();
  async function spend(id) {
    const [card] = await db.manager.findBy(Card, { id }); // the read of typeorm
    // This reads the card once more.
    await db.manager.save(Card, { id, cents: card.cents - 10 });
  }
  return { spend, close: () => db.destroy() };
};

exports.drizzle = () => {
  const { eq } = require('drizzle-orm');
  const { integer, pgTable } = require('drizzle-orm/pg-core');
  const db = require('drizzle-orm/node-postgres').drizzle(url);
  const cards = pgTable('cards', { id: integer(), cents: integer() });
  async function spend(id) {
    const [{ cents }] = await db.select().from(cards).where(eq(cards.id, id)); // the read of drizzle
    await db
      .update(cards)
      .set({ cents: cents - 10 })
      .where(eq(cards.id, id));
  }
  return { spend, close: () => db.$client.end() };
};
