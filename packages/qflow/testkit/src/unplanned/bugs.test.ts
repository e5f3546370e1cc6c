import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { unplannedBugs } from './bugs.ts';
import { contractBugs } from './contract-bugs.ts';
import { engineFile, switchedFiles } from './plant.ts';

test.each([...unplannedBugs, ...contractBugs])(
  '$name: what it changes stands in the engine once',
  ({ file, change: [sound, broken] }) => {
    expect(readFileSync(engineFile(file), 'utf8').split(sound)).toHaveLength(2);
    expect(broken).not.toBe(sound);
  },
);

test('each has a switch in the engine', () => {
  const engine = [...switchedFiles().values()].map(({ source }) => source).join('\n');

  expect(unplannedBugs.filter(({ name }) => !engine.includes(`isBugOn("${name}")`))).toEqual([]);
});

test('there are at least thirty, with names of their own, and at least three a part', () => {
  expect(unplannedBugs.length).toBeGreaterThanOrEqual(30);
  expect(new Set(unplannedBugs.map(({ name }) => name)).size).toBe(unplannedBugs.length);
  for (const part of new Set(unplannedBugs.map((bug) => bug.part))) {
    expect(unplannedBugs.filter((bug) => bug.part === part).length, part).toBeGreaterThanOrEqual(3);
  }
});
