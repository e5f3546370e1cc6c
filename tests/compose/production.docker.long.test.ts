import { expect, test } from 'vitest';
import { expectRampAndStop, guardsFor } from '../production/guards.ts';
import { shop, workspace } from './workspace.ts';

test('faults in an attached project ramp up, a breach removes them, and nothing is written', async () => {
  const { up, read, startRun, results } = workspace('shop');
  up();
  const notes = read('data/notes');
  const output = (): string => started.output();
  const guards = await guardsFor({ 'com.docker.compose.project': 'shop' }, output);
  const started = startRun({
    ...guards,
    target: { ...shop, compose: { project: 'shop' }, read: 'GET /notes/{key}', write: 'PUT /notes/{key} {value}' },
  });
  await started.ended;

  expect(output()).toContain('Results:');
  expectRampAndStop(results(), output());
  expect(read('data/notes')).toBe(notes);
}, 300_000);
