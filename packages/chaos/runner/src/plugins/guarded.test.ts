import { expect, onTestFinished, test, vi } from 'vitest';
import { guarded } from './guarded.ts';

test.each([
  ['throws', () => JSON.parse(''), 1],
  ['rejects', () => Promise.reject(new Error('offline')), 1],
  ['hangs', () => new Promise<void>(() => undefined), 1],
  ['works', () => undefined, 0],
])('a reporter that %s lets the run go on, with at most one warning', async (_, hook, count) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const warnings: string[] = [];
  const plugin = { name: 'mine', reporters: [{ name: 'chat', onProgress: hook, onRunEnd: hook }] };
  const [reporter] = guarded(plugin, (line) => warnings.push(line)).reporters!;

  reporter!.onProgress!({ kind: 'cut', id: 'nodes/x', reason: 'stop' });
  await Promise.all([reporter!.onRunEnd!({} as never), vi.runAllTimersAsync()]);

  expect(warnings).toEqual(Array(count).fill(expect.stringContaining('reporter "chat" of plugin "mine" failed')));
});

test('an environment keeps its private fields, and a probe that throws names its plugin', async () => {
  class Lab {
    readonly name = 'lab';
    readonly #cores = 2;
    async spare() {
      return this.#cores;
    }
    async unfit() {
      throw new Error('no daemon');
    }
  }
  const lab = guarded({ name: 'mine', environments: { lab: () => new Lab() as never } }).environments!.lab!();

  expect(await lab.spare!()).toBe(2);
  await expect(lab.unfit({} as never)).rejects.toThrow('environment "lab" of plugin "mine": unfit(): no daemon');
});
