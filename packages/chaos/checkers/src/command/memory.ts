import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** How often memory is looked at. */
const EVERY_MS = 20;
/** So full, the heap is cleaned to see what of it is really in use. */
const FULL = 0.85;
/** In use beyond this, what comes next may not fit: Node.js would end the whole program then. */
const SHORT = 0.7;

/** Tells whether the heap is nearly used up, so that a check can stop before the program is ended. */
export function memoryWatch(): () => boolean {
  const limit = oldSpaceLimit();
  const share = (): number => getHeapStatistics().used_heap_size / limit;
  let lookedMs = performance.now();
  let isShort = false;
  return () => {
    const ms = performance.now();
    if (isShort || ms - lookedMs < EVERY_MS) return isShort;
    lookedMs = ms;
    if (share() > FULL) {
      collect();
      isShort = share() > SHORT;
    }
    return isShort;
  };
}

/**
 * The bytes that lasting objects may take. V8 tells only their sum with the young generation, whose size differs between versions.
 * That is at most a twentieth of a default heap, but can be most of one that the user has made small.
 */
function oldSpaceLimit(): number {
  const flags = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ');
  const askedMb = Number([...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1]);
  return askedMb > 0 ? askedMb * 2 ** 20 : getHeapStatistics().heap_size_limit * 0.95;
}

function collect(): void {
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
}
