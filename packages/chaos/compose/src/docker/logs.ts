import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type LogLine, type OutputEnd, quoteOutput } from '@qflow/core';
import { hostClock, lastLinesOf } from '@qflow/host';
import { type Engine, linesOf } from '@qflow/host/programs';
import type { Keeper } from './keeper.ts';

export type Logs = Awaited<ReturnType<typeof openLogs>>;

type StampedLine = LogLine & { readonly time: string };

/** The output of containers from now on. The engine's clock may differ from that of this machine. */
export async function openLogs(engine: Engine, keeper: Keeper) {
  const [sinceMs, sinceNs] = [await keeper.call('wallClockMs'), hostClock.nowNs()];

  /** The engine's time of the last line that each file has got. Such times have a fixed width. */
  const savedUntil = new Map<string, string>();

  /** Standard output and standard error. */
  async function streams(container: string, lines = 20_000): Promise<readonly (readonly StampedLine[])[]> {
    const child = engine.spawn(['logs', '--timestamps', `--since=${sinceMs / 1_000}`, `--tail=${lines}`, container]);
    const timer = setTimeout(() => child.kill('SIGKILL'), 10_000);
    const outputs = await Promise.all([text(child.stdout), text(child.stderr)]).finally(() => clearTimeout(timer));
    return outputs.map((output) =>
      linesOf(output).flatMap((line) => {
        const [, time, said = ''] = /^(\d{4}-\S+Z) (.*)/.exec(line) ?? [];
        return time === undefined ? [] : [{ timeNs: sinceNs + (Date.parse(time) - sinceMs) * 1e6, text: said, time }];
      }),
    );
  }
  const read = async (container: string, lines?: number): Promise<readonly LogLine[]> =>
    (await streams(container, lines))
      .flatMap((all, index) =>
        all.map(({ timeNs, text }) => ({ timeNs, text, ...(index === 1 && { isStderr: true }) })),
      )
      .sort((one, other) => one.timeNs - other.timeNs);
  const textOf = (lines: readonly LogLine[] = []): string => lines.map((line) => `${line.text}\n`).join('');

  /** The end of the output up to a moment. */
  async function end(container: string, untilNs = Infinity): Promise<readonly OutputEnd[]> {
    const lines = (await read(container, 2_000)).filter(({ timeNs }) => timeNs <= untilNs);
    return [{ lines: lastLinesOf(textOf(lines)) }];
  }

  return {
    read,
    end,
    /** The end of the output, to append to a message. */
    quote: async (container: string): Promise<string> => quoteOutput(await end(container)),
    /** Appends the lines since the last call. */
    async save(container: string, folder: string, name: string, mask = (lines: string) => lines): Promise<void> {
      for (const [index, all] of (await streams(container)).entries()) {
        const [key, file] = [`${container} ${index}`, join(folder, `${name}.${index === 0 ? 'out' : 'err'}`)];
        const added = all.filter(({ time }) => time > (savedUntil.get(key) ?? ''));
        if (added.length > 0) savedUntil.set(key, added.at(-1)!.time);
        await appendFile(file, mask(textOf(added)), { mode: 0o600 });
      }
    },
  };
}
