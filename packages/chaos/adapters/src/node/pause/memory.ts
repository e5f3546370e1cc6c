// Node.js cannot fork, so the memory of the application keeps the work of cases, such as a retry or a queue.
// Any later code may send that work, and no async context shows it. So without a sandbox, the guard of files and
// processes stays on for as long as that memory lives.
import { AsyncLocalStorage } from 'node:async_hooks';
import { sharesFiles } from '../tool/settings.ts';
import { isManagingContainers, state } from './state.ts';

/** One loaded copy of the application. */
interface Memory {
  hasServed?: true;
  hasPaused?: true;
}

const ofProcess: Memory = {};
/** The timers of a copy outlive its file of tests. */
const owners = new AsyncLocalStorage<Memory>();
let current = ofProcess;

const has = (fact: keyof Memory): boolean => [ofProcess, current, owners.getStore()].some((one) => one?.[fact]);

export function noteInMemory(fact: keyof Memory): void {
  current[fact] = true;
  (owners.getStore() ?? ofProcess)[fact] = true;
}

export const hasServed = (): boolean => has('hasServed');
export const isAfterCases = (): boolean => !state.isPaused && has('hasPaused');
export const isGuarding = (): boolean => state.isPaused || (sharesFiles && has('hasPaused') && !isManagingContainers());

/** For a runner that loads the application anew for each file of tests, in one process. */
export async function withOwnMemory<Result>(runFile: () => Promise<Result>): Promise<Result> {
  current = {};
  try {
    return await owners.run(current, runFile);
  } finally {
    current = ofProcess;
  }
}
