// Counts by an old read, unless FIXED puts both steps into one transaction. It has no read, so only stored data shows the loss.
import { createServer } from 'node:http';
import { MongoClient } from 'mongodb';

const client = new MongoClient(process.env.MONGODB_URL);
const counters = client.db().collection('counters');
await counters.updateOne({ _id: 'votes' }, { $setOnInsert: { count: 0 } }, { upsert: true });

async function vote(session) {
  const { count } = await counters.findOne({ _id: 'votes' }, { session });
  await counters.updateOne({ _id: 'votes' }, { $set: { count: count + 1 } }, { session });
}

createServer(({ method }, response) => {
  if (method !== 'POST') return response.end();
  const voting = process.env.FIXED === '1' ? client.withSession((session) => session.withTransaction(vote)) : vote();
  voting.then(
    () => response.end(),
    () => response.writeHead(500).end(),
  );
}).listen(3000);
