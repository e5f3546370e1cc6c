import { setFlagsFromString } from 'node:v8';

/**
 * What a function has to have done before V8 compiles it a second time: ten times V8's own. In a process that mostly waits for
 * nodes, compiling was a third of its processor time. What is busy is compiled all the same, a little later.
 */
export const sparingOptions = ['--invocation-count-for-maglev=4000', '--invocation-count-for-turbofan=30000'];

/** For a process that only passes small messages on. V8 would let its young generation grow to tens of megabytes, and each worker has two such processes. */
export const SMALL_HEAP_OPTION = '--max-semi-space-size=2';

/** Leaves the cores to the nodes. It holds for the whole process, so it is for commands, and not for a library in a user's program. */
export function compileSparingly(): void {
  for (const option of sparingOptions) setFlagsFromString(option);
}

/**
 * Collects garbage once the heap has grown by two fifths. On a machine with much memory V8 waits for four times the live data, and each
 * case leaves its traces and rows as garbage. It holds for the whole process, too.
 */
export function collectEarly(): void {
  setFlagsFromString('--heap-growing-percent=40');
}
