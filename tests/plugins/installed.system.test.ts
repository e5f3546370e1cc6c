import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { installPackage } from '../acceptance/install.ts';
import { expectUndoneAfterKill, steps } from '../support/killed-example.ts';

/** An empty project outside this checkout, where the packed package is installed. */
let project: string;
beforeAll(() => {
  project = mkdtempSync(join(tmpdir(), 'qflow-installed-'));
  installPackage(project);
});
afterAll(() => rmSync(project, { recursive: true, force: true }));

test.for(steps)("the watchdog undoes a plugin's fault after SIGKILL %s", (step) =>
  expectUndoneAfterKill(project, step, 'watchdog'),
);

test.for(['after the injection', 'before undo'] as const)('recover undoes it after SIGKILL of both %s', (step) =>
  expectUndoneAfterKill(project, step, 'recover'),
);

test("a search begins with the corpus of Qflow's plugin", () => {
  const search = ['explore', 'distributed/everything', '--for', '1ms', '--corpus', 'corpus.json'];

  const { status, stdout, stderr } = spawnSync('npx', ['qflow-chaos', ...search], { cwd: project, encoding: 'utf8' });

  expect(status, stdout + stderr).toBe(0);
  expect(stdout + stderr).toMatch(/\d pass.*64 kept scenarios first/s);
});
