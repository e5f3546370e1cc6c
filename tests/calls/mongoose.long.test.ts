import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findProgram } from '@qflow/host';
import { beforeAll, describe, expect, test, vi } from 'vitest';
import { needs } from '../support/needs.ts';
import { causesOf, project } from './run.ts';

vi.setConfig({ testTimeout: 900_000, hookTimeout: 900_000 });

const hasMongodb = findProgram('mongod', process.env.PATH) !== undefined;

describe('a shop on Mongoose', needs(hasMongodb, 'MongoDB: the package "mongodb" of conda-forge'), () => {
  let cwd: string;
  beforeAll(() => {
    cwd = mkdtempSync(join(tmpdir(), 'mongoose-'));
    cpSync(join(import.meta.dirname, 'mongoose'), cwd, { recursive: true });
    execFileSync('npm', ['install', '--ignore-scripts', '--no-audit', '--loglevel=error'], { cwd });
    return () => rmSync(cwd, { recursive: true, force: true });
  });
  const run = (BUG: string, experiment: string) => project(join(cwd, 'chaos.yaml'), { BUG }).run(experiment);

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
