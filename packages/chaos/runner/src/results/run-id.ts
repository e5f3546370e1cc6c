import { randomBytes } from 'node:crypto';

/** Sorts by time, and is no other run's. */
export function newRunId(): string {
  const now = new Date().toISOString().replace(/[-:]/g, '').replace('T', '-').slice(0, 15);
  return `${now}-${randomBytes(3).toString('hex')}`;
}
