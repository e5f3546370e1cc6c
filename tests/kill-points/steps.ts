import { AsyncLocalStorage } from 'node:async_hooks';
import childProcess from 'node:child_process';
import { writeSync } from 'node:fs';
import fsPromises, { open } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import type { Writable } from 'node:stream';

/** What one life does to the world, counted: each step is the instant before or after one effect. */
export interface Steps {
  /** Counts what comes from now on. */
  begin(): void;
  /** No step is counted any more. */
  end(): void;
  /** Two steps around something that effects are part of. */
  around<Value>(name: string, work: () => Promise<Value>): Promise<Value>;
  /** One step. */
  pass(name: string): void;
  readonly taken: readonly Step[];
}

/** The nth step of this name, from 1: how many of other names come before differs from life to life. */
export interface StepId {
  readonly name: string;
  readonly nth: number;
}

export interface Step extends StepId {
  /** Whether something was done to the world since the step before. */
  readonly isNew: boolean;
}

/** When a life ends. */
export interface Death {
  /** The step to die at; null: none. */
  readonly killAt: StepId | null;
  /** Its watchdog dies first. */
  readonly withoutWatchdog: boolean;
}

/** What became of one life. */
export type Outcome<Told> = { readonly died: true } | { readonly lived: Told } | { readonly failed: string };

/** Node's own functions through which a process acts on the world. */
const fileEffects = ['writeFile', 'rename', 'rm', 'mkdir'] as const;
const handleEffects = ['appendFile', 'writeFile', 'datasync'] as const;

/** Says that it watches, and does nothing until it is killed: whoever dies before the framework need not be a whole watchdog. */
const idleWatchdog = ['/bin/sh', ['-c', 'echo ready; exec cat >/dev/null', 'watchdog']] as const;

/** Ends whatever a dead life still tries to do. */
class Dead extends Error {
  override readonly name = 'Dead';
}

interface Life extends Death {
  readonly taken: Step[];
  readonly counts: Map<string, number>;
  readonly watchdogs: number[];
  isCounting: boolean;
  isNew: boolean;
  isDead: boolean;
}

/**
 * Lives several lives side by side in this process, and writes what became of each to the standard output, as JSON. A life
 * that comes to its step to die at does nothing any more. Once each has died or ended, SIGKILL ends the process, unless all
 * have lived to their end: what it held open closes, and no handler of it runs.
 *
 * Counts from below, so that no step can be forgotten: every program started, signal sent, word said to another process, file
 * written and synced passes here, whoever asks for it.
 * @param anyFile an existing file, to get hold of the class of open files
 */
export async function liveAll<Told>(
  anyFile: string,
  plans: readonly (Death & { live(steps: Steps): Promise<Told> })[],
): Promise<void> {
  const context = new AsyncLocalStorage<Life>();
  const lives = plans.map(({ killAt, withoutWatchdog }): Life => {
    const nothing = { taken: [], counts: new Map(), watchdogs: [], isCounting: false, isNew: true, isDead: false };
    return { killAt, withoutWatchdog, ...nothing };
  });
  const outcomes: Outcome<Told>[] = [];
  const kill = process.kill.bind(process);
  let left = lives.length;

  function settle(place: number, outcome: Outcome<Told>): void {
    outcomes[place] = outcome;
    left -= 1;
    if (left > 0) return;
    writeSync(1, JSON.stringify(outcomes));
    // One that has failed has nobody who ends what it started.
    if (!outcomes.every((one) => 'lived' in one)) {
      kill(process.pid, 'SIGKILL');
      // The signal is on its way, and nothing may happen until it is here.
      for (;;);
    }
  }

  /** Whose action this is: told by what it follows from. */
  function current(): Life {
    const life = lives.length === 1 ? lives[0] : context.getStore();
    if (life === undefined) throw new Error('nobody knows which life this belongs to');
    return life;
  }

  function pass(name: string): void {
    const life = current();
    if (life.isDead) throw new Dead();
    if (!life.isCounting) return;
    const nth = (life.counts.get(name) ?? 0) + 1;
    life.counts.set(name, nth);
    life.taken.push({ name, nth, isNew: life.isNew });
    life.isNew = false;
    if (name !== life.killAt?.name || nth !== life.killAt.nth) return;
    for (const pid of life.withoutWatchdog ? life.watchdogs : []) kill(pid, 'SIGKILL');
    life.isDead = true;
    settle(lives.indexOf(life), { died: true });
    throw new Dead();
  }

  /** The dead do not even hear that they cannot act. */
  async function around<Value>(name: string, work: () => Promise<Value>): Promise<Value> {
    try {
      pass(`before ${name}`);
      try {
        return await work();
      } finally {
        pass(`after ${name}`);
      }
    } catch (thrown) {
      return thrown instanceof Dead ? new Promise(() => undefined) : Promise.reject(thrown);
    }
  }

  function done(): void {
    current().isNew = true;
  }

  /** What takes effect at once. */
  function action<Value>(name: string, work: () => Value): Value {
    pass(`before ${name}`);
    done();
    const value = work();
    pass(`after ${name}`);
    return value;
  }

  process.kill = (pid: number, name?: NodeJS.Signals | number) => action(`signal ${name}`, () => kill(pid, name));

  const spawn = childProcess.spawn as (...given: readonly unknown[]) => childProcess.ChildProcess;
  childProcess.spawn = ((executable: string, words: readonly string[], options: object) => {
    const program =
      words
        .find((word) => word.endsWith('main.js'))
        ?.split('/')
        .at(-2) ?? executable;
    const life = current();
    const isIdle = program === 'watchdog' && life.withoutWatchdog;
    return action(`spawn ${program}`, () => {
      const child = isIdle ? spawn(...idleWatchdog, options) : spawn(executable, words, options);
      if (program === 'watchdog') life.watchdogs.push(child.pid!);
      if (child.send !== undefined) child.send = told(child.send.bind(child));
      if (child.stdin !== null) silenceDead(child.stdin, life);
      return child;
    });
  }) as typeof childProcess.spawn;

  /** What is said to another process is done by it. */
  function told(send: (...given: never[]) => boolean): childProcess.ChildProcess['send'] {
    return ((...given: readonly unknown[]) => {
      const { ask = 'something' } = given[0] as { readonly ask?: string };
      return action(`telling ${ask}`, () => send(...(given as never[])));
    }) as childProcess.ChildProcess['send'];
  }

  const file = await open(anyFile);
  await file.close();
  wrap(Object.getPrototypeOf(file), handleEffects);
  wrap(fsPromises, fileEffects);
  syncBuiltinESMExports();

  function wrap<Name extends string>(owner: Record<Name, unknown>, names: readonly Name[]): void {
    for (const name of names) {
      const original = owner[name] as (...given: unknown[]) => Promise<unknown>;
      owner[name] = function (this: unknown, ...given: unknown[]) {
        return around([name, ...entriesIn(given[0])].join(' '), () => {
          done();
          return original.apply(this, given);
        });
      };
    }
  }

  // Whatever the dead complain of says nothing.
  const complain = (thrown: unknown): void => {
    if (lives.some(({ isDead }) => isDead)) return;
    console.error(thrown);
    process.exit(1);
  };
  process.on('uncaughtException', complain);
  process.on('unhandledRejection', complain);

  for (const [place, { live }] of plans.entries()) {
    const life = lives[place]!;
    const steps: Steps = {
      taken: life.taken,
      pass,
      around,
      begin() {
        life.isCounting = true;
      },
      end() {
        life.isCounting = false;
      },
    };
    context.run(life, () =>
      live(steps).then(
        (lived) => life.isDead || settle(place, { lived }),
        (thrown: Error) => life.isDead || settle(place, { failed: thrown.stack ?? String(thrown) }),
      ),
    );
  }
}

/** A watchdog believes whoever bids it goodbye. */
function silenceDead(input: Writable, life: Pick<Life, 'isDead'>): void {
  for (const name of ['write', 'end'] as const) {
    const say = input[name].bind(input) as (...given: unknown[]) => never;
    input[name] = ((...given: unknown[]) => (life.isDead ? input : say(...given))) as never;
  }
}

/** Which entries of a journal these lines are, if they are any. */
const entriesIn = (lines: unknown): readonly string[] =>
  typeof lines === 'string' ? [...lines.matchAll(/"(?:entry|undo)":"([a-z.]+)"/g)].map(([, name = '']) => name) : [];
