import { join } from 'node:path';
import { findProgram } from '@qflow/host';
import { describe, expect, test, vi } from 'vitest';
import { needs } from '../support/needs.ts';
import { causesOf, installed, project } from './run.ts';

vi.setConfig({ testTimeout: 900_000, hookTimeout: 900_000 });

const hasMongodb = findProgram('mongod', process.env.PATH) !== undefined;

describe('a shop on Mongoose', needs(hasMongodb, 'MongoDB: the package "mongodb" of conda-forge'), () => {
  const folder = installed('mongoose');
  const run = (BUG: string, experiment: string) => project(join(folder(), 'chaos.yaml'), { BUG }).run(experiment);

  test.each([
    ['half-done', 'calls/order', 'half-done'],
    ['lost-update', 'races/restock', 'no-serial-order'],
  ])('the bug %s fails %s with %s', async (bug, experiment, rule) => {
    const { status, details, said } = await run(bug, experiment);
    expect([status, causesOf(details).join()], said).toEqual([1, expect.stringContaining(rule)]);
  });

  test.each(['races/order', 'calls/order', 'races/restock', 'calls/restock'])(
    'the twin passes %s',
    async (experiment) => {
      const { status, said } = await run('none', experiment);
      expect(status, said).toBe(0);
    },
  );
});
