import { Column, DataSource, Entity, EntitySchema, PrimaryGeneratedColumn, Unique } from 'typeorm';
import { refuseIf, restOf } from './rules.js';

const key = { type: Number, primary: true, generated: true } as const;
const Owner = new EntitySchema({ name: 'owners', columns: { id: key }, synchronize: false });
const Seat = new EntitySchema({ name: 'seats', columns: { id: key }, synchronize: false });
const Card = new EntitySchema({
  name: 'Card',
  tableName: 'Cards',
  columns: { id: key, cents: { type: Number } },
  relations: { owner: { type: 'many-to-one', target: 'owners', joinColumn: { name: 'owner_id' } } },
  synchronize: false,
});
const Like = new EntitySchema({
  name: 'likes',
  columns: { id: key, likedCard: { type: Number, name: 'card_id' } },
  // index of likes
});

// index of votes
@Entity('votes')
class Vote {
  @PrimaryGeneratedColumn()
  id!: number;

  @Column('int', { name: 'card_id' })
  chosenCard!: number;
}

const entities = [Owner, Seat, Card, Like, Vote];
const dataSource = await new DataSource({ type: 'postgres', url: process.env.DATABASE_URL, entities }).initialize();
const db = dataSource.manager;
export const close = () => dataSource.destroy();
export const migrate = () => dataSource.synchronize();
export const ofFixes = { Unique };

const withOwner = (from: typeof db) => from.createQueryBuilder(Card, 'myCard').leftJoin('myCard.owner', 'owner');

export const routes = {
  async find(id: number) {
    const card = await db.findOne(Card, { where: { id } }); // lock after: where: { id }
    await db.update(Card, id, { cents: restOf(card) });
  },
  async join(id: number) {
    const [card] = await db.find(Card, { where: { id }, relations: { owner: true } }); // lock after: where: { id }
    await db.update(Card, id, { cents: restOf(card) });
  },
  async joinOne(id: number) {
    const card = await db.findOne(Card, { where: { id }, relations: { owner: true } }); // lock after: where: { id }
    await db.update(Card, id, { cents: restOf(card) });
  },
  async builder(id: number) {
    const card = await db.createQueryBuilder(Card, 'card').where({ id }).getOne(); // lock after: .where({ id })
    await db.update(Card, id, { cents: restOf(card) });
  },
  async builderJoin(id: number) {
    const card = await withOwner(db).where({ id }).getOne(); // lock after: .where({ id })
    await db.update(Card, id, { cents: restOf(card) });
  },
  async findBy(id: number) {
    const [card] = await db.findBy(Card, { id }); // lock where: { id }
    await db.update(Card, id, { cents: restOf(card) });
  },
  async like(likedCard: number) {
    refuseIf(await db.findOneBy(Like, { likedCard }));
    await db.insert(Like, { likedCard });
  },
  async vote(chosenCard: number) {
    refuseIf(await db.findOneBy(Vote, { chosenCard }));
    await db.insert(Vote, { chosenCard });
  },
  async seat() {
    refuseIf((await db.count(Seat)) > 0);
    await db.insert(Seat, {});
  },
};
