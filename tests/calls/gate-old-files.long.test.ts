import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { application, bug, twin, unchanged } from './gate/project.ts';
import { withPostgres } from './run.ts';

vi.setConfig({ testTimeout: 600_000 });

// Release 0.4.0 wrote this file but for its `why` and `until`. Never make it anew with a later one.
const stored = join(import.meta.dirname, 'gate/baseline-0.4.0.yaml');
const losing = (table: string) => ({ title: expect.stringContaining(`${table}.total`) });

describe('a baseline file of 0.4.0, with renamed endpoints', withPostgres, () => {
  test('opens, excuses no new path, and is converted by an update that keeps every reason', async () => {
    const { gate, update, known, file } = application('races', 'renamed', 'cart');
    copyFileSync(stored, file);

    const before = await gate(bug);
    expect(before).toMatchObject({ status: 1, said: expect.stringContaining('is from an earlier release') });
    expect(before.gradesAt('POST /cart/items')).toEqual(['new']);

    await update(bug);
    expect(known().findings).toContainEqual(
      expect.objectContaining({ ...losing('polls'), why: 'votes are only a hint', until: '2999-12-31' }),
    );

    const after = await gate(bug);
    expect(after).toMatchObject(unchanged);
    expect(after.gradesAt('POST /cart/items')).toEqual(['accepted']);
  });
});

describe('the files of 0.5.0', withPostgres, () => {
  const scenarios = ['writingRead', 'namedTables', 'rememberingRead', 'renamedPath'];
  const hidden = ['POST /monitors/*/label', 'GET /page', 'POST /bookings', 'POST /draws'];

  /** That release wrote one file with the bugs, and one without. */
  function under(name: 'bug' | 'twin') {
    const project = application('races', ...scenarios);
    copyFileSync(join(import.meta.dirname, `gate/baseline-0.5.0-${name}.yaml`), project.file);
    return project;
  }

  test('without a file the bugs fail that 0.5.0 could not see, and their twins pass', async () => {
    const { run } = application('races', ...scenarios);
    const [broken, sound] = [await run(bug), await run(twin)];

    for (const endpoint of hidden) expect.soft(broken.gradesAt(endpoint), endpoint).toContain('new');
    expect(broken.said).toContain('GET /draws as a read');
    expect(sound).toMatchObject({ status: 0, findings: [] });
  });

  test('they fail under its file too, and an update converts the file', async () => {
    const { gate, update, known } = under('bug');

    const before = await gate(bug);
    expect(before.status).toBe(1);
    for (const endpoint of hidden) expect.soft(before.gradesAt(endpoint), endpoint).toContain('new');
    expect(before.gradesAt('POST /likes')).toEqual(['accepted']);

    expect((await update(twin)).said).toContain('0 added, 0 kept, 1 removed');
    expect(known()).toMatchObject({ revision: 5, findings: [] });
  });

  test('a run has the same cases under its file as without one', async () => {
    const { run, gate } = under('bug');

    const [plain, gated] = [await run(twin), await gate(twin)];

    expect(plain.cases).not.toEqual([]);
    expect(gated.cases).toEqual(plain.cases);
  });

  test('a bug that 0.5.0 would have seen fails under its file, although its path has another id', async () => {
    const { status, failures } = await under('twin').gate(bug);

    expect(status).toBe(1);
    expect(failures).toContainEqual(expect.objectContaining(losing('likes')));
  });
});
