import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { LogLine } from '@qflow/core';
import { endOfOutput, hostClock } from '@qflow/host';
import { type Engine, linesOf } from './engine.ts';
import type { Keeper } from './keeper.ts';

export type Logs = Awaited<ReturnType<typeof openLogs>>;

/** The output of containers from now on. The engine's clock may differ from that of this machine. */
export async function openLogs(engine: Engine, keeper: Keeper) {
  const [sinceMs, sinceNs] = [await keeper.call('wallClockMs'), hostClock.nowNs()];

  /** Standard output and standard error. */
  async function streams(container: string, lines = 20_000): Promise<readonly (readonly LogLine[])[]> {
    const child = engine.spawn(['logs', '--timestamps', `--since=${sinceMs / 1_000}`, `--tail=${lines}`, container]);
    const timer = setTimeout(() => child.kill('SIGKILL'), 10_000);
    const outputs = await Promise.all([text(child.stdout), text(child.stderr)]).finally(() => clearTimeout(timer));
    return outputs.map((output) =>
      linesOf(output).flatMap((line) => {
        const [, time, said = ''] = /^(\d{4}-\S+Z) (.*)/.exec(line) ?? [];
        return time === undefined ? [] : [{ timeNs: sinceNs + (Date.parse(time) - sinceMs) * 1e6, text: said }];
      }),
    );
  }
  const read = async (container: string, lines?: number): Promise<readonly LogLine[]> =>
    (await streams(container, lines)).flat().sort((one, other) => one.timeNs - other.timeNs);
  const textOf = (lines: readonly LogLine[] = []): string => lines.map((line) => `${line.text}\n`).join('');

  return {
    read,
    /** The end of the output up to a moment, to append to a message. */
    async quote(container: string, untilNs = Infinity): Promise<string> {
      const end = endOfOutput(textOf((await read(container, 2_000)).filter(({ timeNs }) => timeNs <= untilNs)));
      return end === '' ? '' : `; it said "${end}"`;
    },
    async save(container: string, folder: string, name: string): Promise<void> {
      const [output, errors] = await streams(container);
      await writeFile(join(folder, `${name}.out`), textOf(output), { mode: 0o600 });
      await writeFile(join(folder, `${name}.err`), textOf(errors), { mode: 0o600 });
    },
  };
}
