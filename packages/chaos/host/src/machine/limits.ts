import { readFileSync } from 'node:fs';

/** What the kernel lets a process have, as text (proc(5)). @throws Error when the process has ended */
export function limitsOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/limits`, 'utf8');
  } catch (cause) {
    throw new Error(`process ${pid} has ended`, { cause });
  }
}
