import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { HarmFile } from '@qflow/core';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { followHarm, harmFilesIn } from './follow-harm.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'follow-harm-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

function followed() {
  const { harmFile } = harmFilesIn(directory);
  const set: unknown[] = [];
  const harm = followHarm(harmFile, {
    'clocks.skew': { set: (level) => set.push(['clock', level]) },
    'byzantine.lie': { set: (level) => set.push(['lies', level]), account: () => 7 },
  });
  const says = (file: HarmFile): void => writeFileSync(harmFile, JSON.stringify(file));
  return { harm, set, says, harmFile };
}

test('a node does what its file says, each change once, until the file is gone', () => {
  const { harm, set, says, harmFile } = followed();
  harm.read();
  says({ 'clocks.skew': { id: 1, level: { rate: 2 } } });
  harm.read();
  harm.read();
  expect(set).toEqual([['clock', { rate: 2 }]]);

  says({ 'clocks.skew': { id: 1, level: { rate: 2 } }, 'byzantine.lie': { id: 2, level: {} } });
  harm.read();
  expect(harm.account()).toEqual({ 'clocks.skew': { id: 1, account: null }, 'byzantine.lie': { id: 2, account: 7 } });

  rmSync(harmFile);
  harm.read();
  expect(set.slice(1)).toEqual([
    ['lies', {}],
    ['clock', null],
    ['lies', null],
  ]);
  expect(harm.account()).toEqual({});
});

test('the same harm is done anew when it was lifted meanwhile, also where nobody looked in between', () => {
  const { harm, set, says } = followed();
  for (const id of [1, 2]) {
    says({ 'clocks.skew': { id, level: null } });
    harm.read();
  }
  expect(set).toHaveLength(2);
});

test('harm that a node knows nothing of is none that it says it does', () => {
  const { harm, set, says } = followed();
  says({ 'disks.melt': { id: 1, level: {} } });
  harm.read();
  expect([set, harm.account()]).toEqual([[], {}]);
});
