import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { copyOf, type Means, withOnly } from '../project.ts';
import { outside } from './outside.ts';
import { type Choice, shop } from './shop.ts';

/** Runs tests whose application keeps a receipt of each order in memory. @param way a `WAY` of shop/late/receipts.js */
export async function runLateWork(way: string, command: string, choice: Choice = {}, means: Means = 'sandbox') {
  const { received, variables } = await outside();
  const project = await shop(`${command} late/orders.spec.js`, { ...choice, variables: { ...variables, WAY: way } });
  const { cwd, run } = copyOf(withOnly(means, project));
  const oldFiles = ['old.txt', 'old.log'].map((name) => join(cwd, name));
  for (const file of oldFiles) writeFileSync(file, '');

  const result = await run('races');

  return { ...result, received, written: oldFiles.map((file) => readFileSync(file, 'utf8')).join('') };
}
