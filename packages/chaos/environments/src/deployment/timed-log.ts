import type { LogLine } from '@qflow/core';
import { hostClock, type LogFile } from '@qflow/host';

const keptBytes = 4 * 1024 * 1024;
const keptMarks = 20_000;

/** Dates the lines of a log file by when the file grew. The process writes to the file itself, so it never waits for us. */
export function timedLog(fileOf: () => LogFile | undefined) {
  const sizeOf = (): number => fileOf()?.size ?? 0;
  const marks = [{ size: sizeOf(), timeNs: hostClock.nowNs() }];

  /** Sizes at which a process ended, perhaps within a line. */
  const exits: number[] = [];

  function poll(): void {
    const size = sizeOf();
    if (size > marks.at(-1)!.size) marks.push({ size, timeNs: hostClock.nowNs() });
    if (marks.length > keptMarks) marks.shift();
  }

  function onExit(): void {
    poll();
    exits.push(marks.at(-1)!.size);
  }

  async function lines(sinceNs = 0): Promise<readonly LogLine[]> {
    poll();
    const known = [...marks];
    const end = known.at(-1)!.size;
    const before = known.findLast(({ timeNs }) => timeNs < sinceNs) ?? known[0]!;
    const start = Math.max(before.size, end - keptBytes);
    if (start === end) return [];
    const bytes = fileOf()!.read(start, end);
    const found: LogLine[] = [];
    let from = 0;
    for (const { size, timeNs } of known) {
      while (from < Math.min(size - start, bytes.length)) {
        const newline = bytes.indexOf('\n', from);
        const exit = exits.find((at) => at > start + from) ?? end;
        const to = Math.min(newline < 0 ? bytes.length : newline, exit - start);
        found.push({ timeNs, text: bytes.toString('utf8', from, to) });
        from = to === newline ? to + 1 : to;
      }
    }
    return found;
  }

  return { poll, onExit, lines };
}
