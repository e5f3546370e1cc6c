import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { encodeEvent } from '../history/encode.ts';
import { container, last } from '../testing/containers.ts';
import { linearizableHistory } from '../testing/object-histories.ts';
import { randomOf } from '../testing/random.ts';

const COMMAND = fileURLToPath(new URL('../../dist/command/main.js', import.meta.url));

test('a history that takes all memory is left undecided, and the next file is judged', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'qflow-check-'));
  const written = async (name: string, operations: number, clients: number) => {
    const script = container('push', 'pop', last, 5);
    const ask: typeof script.ask = (random) =>
      random.chance(0.7) ? { f: 'push', value: random.below(5) } : { f: 'pop', value: null };
    const { events } = linearizableHistory({ ...script, ask }, { operations, clients, crashRate: 0.02 }, randomOf(1));
    await writeFile(join(folder, name), events.map(encodeEvent).join(''));
  };
  await written('hard', 2024, 20);
  await written('easy', 20, 1);

  const { code, out, err } = await new Promise<{ code: unknown; out: string; err: string }>((resolve) => {
    const args = ['--max-old-space-size=100', COMMAND, 'stack', 'hard', 'easy'];
    execFile(process.execPath, args, { cwd: folder }, (problem, out, err) =>
      resolve({ code: problem?.code, out, err }),
    );
  });
  expect({ code, lines: out.split('\n'), err }).toMatchObject({
    code: 3,
    lines: [expect.stringMatching(/^hard: inconclusive: the check needs more memory than there is/), 'easy: pass', ''],
  });
  await rm(folder, { recursive: true });
});
