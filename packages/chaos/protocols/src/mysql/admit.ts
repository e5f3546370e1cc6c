import type { Login } from '../state/store.ts';
import { inPlainSession } from './definitions.ts';
import { quoted } from './tables.ts';

export async function admitToMysql(url: URL, { database }: Login): Promise<void> {
  if (database && database !== 'information_schema')
    await inPlainSession(url, (query) => query(`create database if not exists ${quoted(database)}`));
}
