import { MongoClient } from 'mongodb';
import { refuseIf } from './rules.js';

const client = new MongoClient(process.env.MONGODB_URL);
const collection = await client.db().createCollection('likes');
export const close = () => client.close();

export async function migrate() {
  // index of likes
  await collection.deleteMany();
}

export const routes = {
  async like(cardId) {
    refuseIf(await collection.findOne({ cardId }));
    await collection.insertOne({ cardId });
  },
};
