import type { Instruments } from '../../instruments/harness/instruments.ts';
import { unlessInternal } from '../../instruments/harness/internal-error.ts';
import { firstStartOf, processesOf } from '../../instruments/settings.ts';
import type { Call } from '../../instruments/trace/call.ts';
import { unscheduledIn } from '../../instruments/trace/unscheduled.ts';
import { WAITS } from '../../instruments/trace/waits.ts';

/** One command of `before`, or the start of one process. */
export interface Stage {
  readonly name: string;
  readonly isCommand: boolean;
  /** Replicas share it. A command has its name here. */
  readonly service: string;
  /** @param isUntimed the caller ends a start that takes too long */
  start(isUntimed?: boolean): Promise<void>;
  kill(): Promise<void>;
  /** How it has exited since its start, where the cluster does not know it. */
  exit?(): string | undefined;
  /** Another instance, which can run beside it. */
  second(): Stage;
}

export interface StageEnd {
  readonly trace: readonly Call[];
  readonly tookMs: number;
  /** Why it has failed. */
  readonly error: string | undefined;
  readonly isTrapped: boolean;
}

export function stagesOf(context: Instruments): readonly Stage[] {
  const { cluster } = context.run;
  const firstStart = firstStartOf(cluster);
  const control = processesOf(cluster);
  function commandAt(index: number): Stage {
    const name = index === 0 ? 'before' : `before.${index + 1}`;
    let running = new AbortController();
    return {
      name,
      service: name,
      isCommand: true,
      start() {
        running = new AbortController();
        return firstStart.run(index, running.signal);
      },
      kill: async () => running.abort(),
      second: () => ({ ...commandAt(index), name: `another "${name}"` }),
    };
  }
  const nodes = context.processes.own.map((node) => {
    const stage: Stage = {
      name: node.name,
      service: node.service ?? node.name,
      isCommand: false,
      start: (isUntimed = false) => control.start(node, { mayGoOn: () => isUntimed }),
      kill: async () => ((await control.state(node)) === 'gone' ? undefined : control.kill(node)),
      second: () => secondOf(context, stage),
    };
    return stage;
  });
  return [...Array.from({ length: firstStart.commands }, (_, index) => commandAt(index)), ...nodes];
}

function secondOf({ run: { cluster }, recorder }: Instruments, first: Stage): Stage {
  let running = new AbortController();
  let ended: Promise<unknown> | undefined;
  let exit: string | undefined;
  const name = `another ${first.name}`;
  return {
    ...first,
    name,
    async start(isUntimed) {
      [running, exit] = [new AbortController(), undefined];
      let isListening = false;
      const calls = recorder.trace.length;
      const endMs = recorder.nowMs + (cluster.restartsWithinMs ?? 0);
      ended = firstStartOf(cluster).runSecond!(first.name, running.signal, () => (isListening = true)).then(
        () => (exit = `${name} exited by itself`),
        (thrown: Error) => (exit = thrown.message),
      );
      // A worker has no port, and a server may open its port first. The first call shows that the code is loaded.
      const hasCalled = (): boolean => recorder.trace.length > calls;
      while (exit === undefined && !(isListening && hasCalled()) && (isUntimed || recorder.nowMs < endMs))
        await cluster.clock.sleep(WAITS.start.pollMs);
      if (exit !== undefined || !isListening) throw new Error(exit ?? `${name} did not open its port`);
      if (!hasCalled()) throw new Error(`${name} made no call`);
    },
    async kill() {
      running.abort();
      await ended;
    },
    exit: () => exit,
  };
}

/** Starts a stage, and does not wait for it. */
export function launch({ recorder, run }: Instruments, stage: Stage, isUntimed = false) {
  const exits = run.exits().length;
  let error: Error | undefined;
  let isOver = false;
  const ended = stage
    .start(isUntimed)
    .catch((thrown: Error) => {
      error = thrown;
    })
    .finally(() => {
      isOver = true;
      recorder.touch();
      run.heartbeat?.();
    });
  return {
    isOver: () => isOver,
    /** Kills a stage that has not ended in the time that it had. Resolves with the reason why it has failed. */
    async end(withinMs: number): Promise<string | undefined> {
      const isLate = !isOver;
      if (isLate) await stage.kill();
      await ended;
      unlessInternal(error);
      if (isLate) return `${stage.name} did not end within ${Math.round(withinMs / 1_000)} s`;
      const exit = run.exits()[exits];
      return error?.message ?? stage.exit?.() ?? (exit && `${exit.event.node} exited by itself: ${exit.how}`);
    },
  };
}

/** Runs a stage to its end, or kills it after `point`. Without `withinMs` its own timeout holds. */
export async function runStage(
  context: Instruments,
  stage: Stage,
  { point, withinMs = Number.POSITIVE_INFINITY }: { readonly point?: Call; readonly withinMs?: number } = {},
): Promise<StageEnd> {
  const { recorder } = context;
  await recorder.begin(point);
  const beganMs = recorder.nowMs;
  const { isOver, end } = launch(context, stage);
  const isTrapped = (): boolean => recorder.trapped !== undefined;
  let error: string | undefined;
  try {
    await recorder.until('start', () => isOver() || isTrapped(), withinMs);
    // A server may go on with its migrations after it has opened its port.
    if (isOver()) await recorder.rest(stage.isCommand ? 0 : WAITS.silence.afterStartMs);
  } finally {
    if (isOver() && isTrapped()) await stage.kill();
    error = await end(withinMs);
  }
  await recorder.tap.release('lose');
  return { trace: [...recorder.trace], tookMs: recorder.nowMs - beganMs, error, isTrapped: isTrapped() };
}

export async function runAll(context: Instruments, stages: readonly Stage[]): Promise<readonly StageEnd[]> {
  const ends: StageEnd[] = [];
  for (const stage of stages) {
    const end = await runStage(context, stage);
    if (end.error !== undefined) throw new Error(`a start on new data fails without a fault: ${end.error}`);
    ends.push(end);
  }
  return ends;
}

/** Lists the cases of a start that writes nothing. @throws where its writes may only be hidden */
export async function hasWrites({ run, log }: Instruments, calls: readonly Call[], cases: string): Promise<boolean> {
  if (calls.some(({ isDurable }) => isDurable)) return true;
  const [opaque] = await unscheduledIn(run.cluster);
  if (opaque !== undefined) throw new Error(`${opaque.what} cannot be held, since ${opaque.why}`);
  log.leaveOut(cases, 'the start writes to no dependency');
  return false;
}
