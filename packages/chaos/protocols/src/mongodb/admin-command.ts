import { loadBson } from './bson.ts';
import { encode } from './messages.ts';

/** The message of a command without arguments to the database `admin`. */
export async function mongodbAdminCommand(name: string): Promise<Uint8Array> {
  await loadBson();
  return encode({ [name]: {}, $db: 'admin' }, { id: 1 });
}
