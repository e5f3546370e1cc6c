// In a worker without a sandbox, the tool hears of each change of a test to a file that its process has not made. It puts a replaced
// file back after the workers, and has the bytes dropped that a test appends.
import type { Message } from '../../messages.ts';
import { tell } from '../tool/channel.ts';
import { isOwn, statsOf } from './journal.ts';

export type How = Message<'change'>['how'];

const told = new Set<string>();
const dropped = new Set<string>();

/** Returns whether the bytes have to be dropped. */
export function beforeChange(path: string, how: How): boolean {
  if (isOwn(path) || statsOf(path) === undefined) return false;
  if (!told.has(`${how} ${path}`)) {
    told.add(`${how} ${path}`);
    // Once a test has replaced a file, its appends are undone with that.
    dropped.delete(path);
    if (tell('change', { path, how }).isDropped) dropped.add(path);
  }
  return dropped.has(path);
}
