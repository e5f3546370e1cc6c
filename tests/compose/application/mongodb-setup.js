import { setTimeout } from 'node:timers/promises';
import { MongoClient } from 'mongodb';

const { MONGO_INITDB_ROOT_USERNAME: createUser, MONGO_INITDB_ROOT_PASSWORD: pwd } = process.env;
const client = new MongoClient('mongodb://127.0.0.1/admin?directConnection=true');
await client.db().command({ replSetInitiate: { _id: 'rs', members: [{ _id: 0, host: 'db:27017' }] } });
while (!(await client.db().command({ hello: 1 })).isWritablePrimary) await setTimeout(50);
await client.db().command({ createUser, pwd, roles: ['root'] });
await client.close();
