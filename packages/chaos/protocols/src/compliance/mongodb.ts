// Commands to the MongoDB of the current suite.
import { findProgram } from '@qflow/host';
import { BSON, MongoClient } from 'mongodb';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { host } from '../testing/servers.ts';
import { server } from './link.ts';

export const hasMongodb = Boolean(findProgram('mongod', process.env.PATH));
export const urlAt = (port: number) => `mongodb://${host}:${port}/app`;

/** Runs commands in YAML, with a semicolon between them. Resolves with the last reply. */
export async function execute(text: string, database = 'app') {
  const client = new MongoClient(urlAt(server.port), { directConnection: true });
  let reply: BSON.Document = {};
  try {
    for (const one of text.split('; ')) {
      reply = await client.db(database).command(BSON.EJSON.deserialize(parse(`{${one}}`)));
      expect(reply.writeErrors).toBeUndefined();
    }
  } finally {
    await client.close();
  }
  return reply;
}
