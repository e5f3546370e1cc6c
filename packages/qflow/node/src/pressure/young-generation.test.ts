import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

/** By how many MB the young generation grows in a new process where much survives. */
function growth(...holds: readonly boolean[]): number {
  const program = `
    import { getHeapSpaceStatistics } from 'node:v8';
    import { holdYoungGeneration } from ${JSON.stringify(new URL('../../dist/pressure/young-generation.js', import.meta.url))};
    const size = () => getHeapSpaceStatistics().find((space) => space.space_name === 'new_space').space_size;
    for (const isHeld of ${JSON.stringify(holds)}) holdYoungGeneration(isHeld);
    const kept = [];
    const before = size();
    for (let count = 0; count < 1e6; count += 1) kept.push({ count, list: [count] });
    console.log((size() - before) / 2 ** 20);`;
  return Number(execFileSync(process.execPath, ['--input-type=module', '--eval', program], { encoding: 'utf8' }));
}

test('a young generation that is held does not grow, and grows again once it is let go', () => {
  expect(growth(true)).toBeLessThanOrEqual(4);
  expect(growth(true, false)).toBeGreaterThanOrEqual(8);
});
