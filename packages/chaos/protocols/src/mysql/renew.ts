import type { Login } from '../state/store.ts';
import { admitToMysql } from './admit.ts';
import { inPlainSession } from './definitions.ts';
import { quoted } from './tables.ts';

export async function renewMysql(url: URL, login: Login): Promise<void> {
  const { database } = login;
  if (!database || database === 'mysql') return;
  await inPlainSession(url, (query) => query(`drop database if exists ${quoted(database)}`));
  await admitToMysql(url, login);
}
