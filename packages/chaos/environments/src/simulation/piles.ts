import { inspect } from 'node:util';
import { queryObjects, setFlagsFromString } from 'node:v8';
import { runInNewContext, runInThisContext } from 'node:vm';

/** How much each map and set holds at one moment, by the number that it has had since it was made. */
export type Held = ReadonlyMap<number, number>;

/** Something that grew each time, and by how much. */
export interface Pile {
  readonly what: string;
  readonly grew: readonly number[];
}

export interface MemoryCount {
  held(): Promise<Held>;
  /** What grew from each of these to the next: one map or set by at least `least` entries, or their number by `ofAll`. */
  pilesIn(times: readonly Held[], least: number, ofAll: number): readonly Pile[];
  end(): void;
}

type Container = Map<unknown, unknown> | Set<unknown>;

/** Counts what is in the maps and sets that this process makes from now on. One count at a time. */
export function countMemory(): MemoryCount {
  const own = { Map: globalThis.Map, Set: globalThis.Set };
  let next = 0;
  const made = new own.Map<number, WeakRef<Container>>();
  const noticed = <Kind extends MapConstructor | SetConstructor>(kind: Kind): Kind => {
    const stand: Kind = new Proxy(kind, {
      construct(target, given, newTarget) {
        const one = Reflect.construct(target, given, newTarget === stand ? target : newTarget) as Container;
        made.set(next++, new WeakRef(one));
        return one;
      },
    });
    return stand;
  };
  Object.assign(globalThis, { Map: noticed(own.Map), Set: noticed(own.Set) });

  return {
    async held() {
      // What was looked at in one turn is kept until that is over.
      await new Promise((resolve) => setImmediate(resolve));
      collectGarbage();
      const sizes = new own.Map<number, number>();
      for (const [number, one] of made) {
        const { size } = one.deref() ?? {};
        if (size === undefined) made.delete(number);
        else sizes.set(number, size);
      }
      return sizes;
    },
    pilesIn(times, least, ofAll) {
      const grown = (least: number, of: (held: Held) => number): readonly number[] | null => {
        const grew = times.slice(1).map((held, place) => of(held) - of(times[place]!));
        return grew.every((more) => more >= least) ? grew : null;
      };
      const all = grown(ofAll, ({ size }) => size);
      const each = [...(times[0]?.keys() ?? [])].flatMap((number): Pile[] => {
        const grew = grown(least, (held) => held.get(number) ?? 0);
        return grew === null ? [] : [{ what: nameOf(made.get(number)?.deref()), grew }];
      });
      return [...each, ...(all === null ? [] : [{ what: 'the number of maps and sets', grew: all }])];
    },
    end: () => void Object.assign(globalThis, own),
  };
}

/** By what came into it last: nothing else tells one from another. */
function nameOf(container: Container | undefined): string {
  const latest = [...(container ?? [])].at(-1);
  const shown = inspect(latest, { depth: 1, breakLength: Number.POSITIVE_INFINITY }).slice(0, 160);
  return `a ${container instanceof Set ? 'set' : 'map'}, the last entry of which is ${shown}`;
}

/**
 * Waits for V8's background compiler. A pending compilation holds its function, and thereby all of a node that has ended since. On a
 * busy machine the compiler lags, and such nodes would count as a leak of hundreds of functions and maps.
 */
function finishCompilations(): void {
  setFlagsFromString('--allow-natives-syntax');
  runInThisContext('%FinalizeOptimization()');
}

function collectGarbage(): void {
  finishCompilations();
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
}

/** How many functions there are: listeners, and whatever else waits to be called. It takes a second. */
export function countFunctions(): number {
  finishCompilations();
  const { emitWarning } = process;
  // Node.js calls it an experiment, which is nothing to its users.
  process.emitWarning = () => undefined;
  try {
    return queryObjects(Function, { format: 'count' }) as unknown as number;
  } finally {
    process.emitWarning = emitWarning;
  }
}
