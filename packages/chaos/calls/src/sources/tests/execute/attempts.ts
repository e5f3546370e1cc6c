import type { Chosen } from '@qflow/adapters';
import type { ObservedTest } from '../observe/observer.ts';

export interface Way {
  readonly company: 'none' | 'file' | 'all';
  readonly isParallel: boolean;
  /** In a process that goes on from test to test, and may have run this one before. */
  readonly isWarm?: true;
}

/** The ways to run a test so that it repeats what was observed, in the order in which they are tried. */
const WAYS: readonly Way[] = [
  { company: 'none', isParallel: true, isWarm: true },
  { company: 'none', isParallel: true },
  { company: 'none', isParallel: false },
  { company: 'file', isParallel: true },
  { company: 'file', isParallel: false },
  { company: 'all', isParallel: false },
];

/** Undefined stands for a command without tests. */
type Test = string | undefined;

/** Remembers how each test has to run. A test may need its predecessors, or a port that only one worker can have. */
export class Attempts {
  mayBeWarm: boolean;
  readonly #tests: ReadonlyMap<string, Pick<ObservedTest, 'file'>>;
  readonly #steps = new Map<Test, number>([[undefined, WAYS.length - 1]]);

  /** @param tests in the order of the observed run @param mayBeWarm their runner may be able to go on */
  constructor(tests: ReadonlyMap<string, Pick<ObservedTest, 'file'>>, mayBeWarm = false) {
    this.mayBeWarm = mayBeWarm;
    this.#tests = tests;
  }

  wayOf(test: Test): Way {
    return WAYS[this.#stepOf(test)]!;
  }

  #stepOf(test: Test): number {
    return Math.max(this.#steps.get(test) ?? 0, this.mayBeWarm ? 0 : 1);
  }

  /** The cheapest way that any of these tests needs. */
  firstWayOf(tests: readonly Test[]): Way {
    return WAYS.find((way) => tests.some((test) => this.wayOf(test) === way))!;
  }

  /** Whether a later way adds the tests before it in its file. */
  mayGetPredecessors(test: Test): boolean {
    return this.wayOf(test).company === 'none' && this.chosenFor([test], 'file')!.tests.length > 1;
  }

  /**
   * Takes the next way after a test has missed a request. False: none is left.
   * @param wasAlone no other worker ran meanwhile @param mayRunAll the request is worth a run of the whole command
   */
  advance(test: Test, wasAlone: boolean, mayRunAll: boolean): boolean {
    const { company, isWarm } = this.wayOf(test);
    const step = WAYS.findIndex((way, at) => {
      if (at <= this.#stepOf(test)) return false;
      if (way.company === company) return isWarm === true || !wasAlone;
      return way.company === 'file' ? this.mayGetPredecessors(test) : mayRunAll;
    });
    if (step >= 0) this.#steps.set(test, step);
    return step >= 0;
  }

  /** The tests that a worker runs for the sake of these. Undefined: the whole command. */
  chosenFor(wanted: readonly Test[], company: Way['company']): Chosen | undefined {
    if (company === 'all') return undefined;
    const names = new Set(wanted);
    const files = new Set<string>();
    const tests: string[] = [];
    for (const [name, { file }] of [...this.#tests].reverse()) {
      if (names.has(name)) files.add(file);
      if (names.has(name) || (company === 'file' && files.has(file))) tests.push(name);
    }
    return { tests, files: [...files] };
  }
}
