import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

/** The greatest leap of the young generation, in MB, in a new process where much survives. */
function greatestLeap(...holds: readonly boolean[]): number {
  const program = `
    import { getHeapSpaceStatistics } from 'node:v8';
    import { holdYoungGeneration } from ${JSON.stringify(new URL('../../dist/pressure/young-generation.js', import.meta.url))};
    const size = () => getHeapSpaceStatistics().find((space) => space.space_name === 'new_space').space_size;
    for (const isHeld of ${JSON.stringify(holds)}) holdYoungGeneration(isHeld);
    const kept = [];
    let [before, leap] = [size(), 0];
    for (let count = 0; count < 1e6; count += 1) {
      kept.push({ count, list: [count] });
      if (count % 1_000 === 0) [before, leap] = [size(), Math.max(leap, size() - before)];
    }
    console.log(leap / 2 ** 20);`;
  return Number(execFileSync(process.execPath, ['--input-type=module', '--eval', program], { encoding: 'utf8' }));
}

test('a young generation that is held makes no leaps, and makes them again once it is let go', () => {
  expect(greatestLeap(true)).toBeLessThanOrEqual(4);
  expect(greatestLeap(true, false)).toBeGreaterThanOrEqual(8);
});
