import { db, migrate } from '../shop.js';

// The same words for all runners. Vitest runs with --globals.
const runner = globalThis.it ? globalThis : await import('node:test');

export const { it } = runner;

export function withStore() {
  (runner.before ?? runner.beforeAll)(() => migrate());
  (runner.after ?? runner.afterAll)(() => db.end());
}
