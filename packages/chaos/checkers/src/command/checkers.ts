import type { Budget } from '../budget/budget.ts';
import type { Checker } from '../checker.ts';
import { setFull } from '../delivery/set-full.ts';
import { totalQueue } from '../delivery/total-queue.ts';
import type { History, Json } from '../history/history.ts';
import { isOperation } from '../history/history.ts';
import { linearizable } from '../linearizability/linearizable.ts';
import { models } from '../linearizability/models/catalogue.ts';
import { bank } from '../transactions/bank.ts';
import type { Level } from '../transactions/levels.ts';
import { listAppend } from '../transactions/list-append.ts';
import { longFork } from '../transactions/long-fork.ts';
import { rwRegister } from '../transactions/rw-register.ts';
import { counterChecker } from './counter.ts';
import { type Filling, fillable, filled } from './filled.ts';

export interface CheckerOptions {
  readonly initial?: Json;
  readonly level: Level;
  readonly nullRead: 'absent' | 'unknown';
  readonly refusedCas: 'nothing' | 'differs';
  readonly budget: Budget;
}

type Make = (options: CheckerOptions, history: History) => Checker;

/** What the command calls a model: sequential objects, and checkers of whole workloads. */
const CHECKERS: ReadonlyMap<string, Make> = new Map<string, Make>([
  ...['register', 'cas-register', 'kv', 'counter', 'set', 'queue', 'stack', 'priority-queue', 'mutex', 'list'].map(
    (name): [string, Make] => [name, (options, history) => ofModel(variantOf(name, history), options)],
  ),
  ['list-append', ({ level, budget }) => listAppend({ level, budget })],
  [
    'rw-register',
    ({ level, initial, budget }) =>
      rwRegister({ level, budget, ...(initial === undefined ? { isInitialKnown: false } : { initial }) }),
  ],
  ['set-full', ({ budget }) => setFull({ budget })],
  ['total-queue', ({ budget }) => totalQueue({ budget })],
  ['bank', ({ initial, budget }) => bank({ budget, ...(typeof initial === 'number' ? { total: initial } : {}) })],
  ['long-fork', ({ budget }) => longFork({ budget })],
]);

export const checkerNames = (): readonly string[] => [...CHECKERS.keys()];

export function checkerOf(name: string, options: CheckerOptions, history: History): Checker {
  const checker = CHECKERS.get(name)!(options, history);
  return fillable().includes(name) ? filled(name, checker, options.initial as Filling | undefined) : checker;
}

/** What these hold at first is mostly not in the history, and easily forgotten. */
const WITH_INITIAL = ['register', 'cas-register', 'kv'];

function ofModel(name: string, { budget, ...options }: CheckerOptions): Checker {
  if (name === 'counter') return counterChecker(options.initial, budget);
  const make = models.get(name)!;
  const isOpen = WITH_INITIAL.includes(name) && options.initial === undefined;
  return linearizable({
    model: make(options),
    budget,
    ...(isOpen ? { startingWith: (initial) => make({ ...options, initial }) } : {}),
  });
}

/** A set that is asked for single elements can be judged element by element. */
function variantOf(name: string, history: History): string {
  if (name !== 'set') return name;
  const asked = new Set(history.events.filter(isOperation).map(({ f }) => f));
  return asked.has('contains') && !asked.has('read') ? 'elements' : name;
}
