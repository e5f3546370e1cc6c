import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const piles = new URL('../../dist/simulation/piles.js', import.meta.url);

/** Ends a node of 500 functions and 500 maps while V8 still compiles one of its functions, and counts what is left. */
const program = (count: string): string => `
import { countFunctions, countMemory } from '${piles}';
const memory = countMemory();
const count = async () => ${count};
function live() {
  const listeners = Array.from({ length: 500 }, (_, place) => [() => place, new Map()]);
  const hot = () => listeners.length;
  %PrepareFunctionForOptimization(hot);
  hot();
  %OptimizeFunctionOnNextCall(hot, 'concurrent');
  hot();
}
const before = await count();
live();
await new Promise((resolve) => setImmediate(resolve));
console.log((await count()) - before);`;

test.concurrent.each([
  ['functions', 'countFunctions()'],
  ['maps', '(await memory.held()).size'],
])('the %s of an ended node are not counted, however the compiler lags', async (_, count) => {
  const flags = ['--allow-natives-syntax', '--concurrent-recompilation-delay=500', '--input-type=module'];

  const { stdout } = await promisify(execFile)(process.execPath, [...flags, '--eval', program(count)]);

  expect(Number.parseInt(stdout, 10)).toBeLessThan(100);
});
