import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Answer } from '../coverage-state.ts';
import { quietly } from '../quietly.ts';

const POLL_MS = 0.5;

/** Blocks until each thread has answered or ended. Returns the services of the threads that did neither in time. */
export function awaitAnswers(folder: string, asked: number, timeoutMs: number): string[] {
  const deadlineMs = performance.now() + timeoutMs;
  const unchanging = new Int32Array(new SharedArrayBuffer(4));
  const silent: string[] = [];
  for (const name of quietly(() => readdirSync(folder)) ?? []) {
    const path = join(folder, name);
    while (existsSync(path)) {
      const answer: Partial<Answer> | undefined = quietly(() => JSON.parse(readFileSync(path, 'utf8')));
      if (answer?.asked === asked) break;
      const isOver = hasEnded(Number.parseInt(name, 10));
      const isLate = performance.now() > deadlineMs;
      if (isLate && !isOver) silent.push(String(answer?.service ?? ''));
      if (isLate || isOver) rmSync(path, { force: true });
      else Atomics.wait(unchanging, 0, 0, POLL_MS);
    }
  }
  return silent;
}

function hasEnded(pid: number): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'EPERM';
  }
  // The tool cannot reap its children while it blocks.
  return /\) Z [^)]*$/.test(quietly(() => readFileSync(`/proc/${pid}/stat`, 'utf8')) ?? '');
}
