import type { Json } from '@qflow/checkers';
import type { Random } from '@qflow/ports';
import { drawCondition, programInput } from './draw-condition.ts';

/** The register to which the steps of all programs add their marks. */
export const programLog = 'program-log';

/** A flow that a seed has drawn, and what has to come of it. */
export type Program = {
  readonly definition: Json;
  readonly input: Json;
  /** It waits until a client publishes this event, and may be paused meanwhile. Null: it waits for no client. */
  readonly awaits: { readonly event: string; readonly isPaused: boolean } | null;
  /** Marks that it leaves, each once. */
  readonly leaves: readonly string[];
  /** Those of branches beside one that fails. It leaves no others. */
  readonly mayLeave: readonly string[];
  /** No mark of one stage comes after one of a later stage. A stored history may lack this, and `takes`. */
  readonly stages?: readonly (readonly string[])[];
  /** Before it starts, others ask for its name and version, and its owner makes a later version: neither may change what runs. */
  readonly isContested?: boolean;
  /** For how long it waits on its way. */
  readonly takes?: Waits;
};

type Waits = { leastMs: number; mostMs: number };

/** A program is written from its end to its beginning, so that each part knows what follows it. */
interface Writing {
  readonly name: string;
  readonly random: Random;
  readonly steps: Record<string, Json>[];
  /** Where the marks of this line of steps are noted. */
  readonly marks: string[];
  readonly mayLeave: string[];
  /** The last one first. */
  readonly stages: string[][];
  /** Of this line of steps. */
  readonly waits: Waits;
  /** The kinds of parts that this program is made of. */
  readonly parts: readonly Part[];
  /** What is left for waits that outlast the harm; 0 in most programs. */
  readonly long: { leftMs: number };
  /** How many parallel steps it is within. */
  readonly depth: number;
}

/** Adds steps that lead on to `next`, and that go to `fail` wherever something else happens than should. Returns the first. */
type Part = (writing: Writing, next: string) => string;

/** No harm holds a step up for so long, so that it is tried as often as its program says. */
const STEP_TIMEOUT_MS = 60_000;
/** The share of programs with long waits. Together those are over before a swarm run has stood idle for all of its time. */
const LONG_WAITS = { share: 0.35, leastMs: 20_000, mostMs: 40_000, togetherMs: 100_000 } as const;
/** Parts are drawn from few kinds, so that these meet each other (Groce et al., "Swarm Testing", 2012). */
const KINDS = { least: 2, most: 4 } as const;
const CONTESTED = 0.2;
/** No more parallel steps are begun then. */
const ENOUGH_STEPS = 14;
/** Exports `memory`, `alloc` and `run`, whose result is `{"output":1}`. */
const moduleOfOne =
  'AGFzbQEAAAABDAJgAX8Bf2ACf38BfgMDAgABBQMBAAEHGAMGbWVtb3J5AgAFYWxsb2MAAANydW4AAQoOAgUAQYAICwYAQoyAAAsLEgEAQQALDHsib3V0cHV0IjoxfQ==';

export function drawProgram(name: string, random: Random): Program {
  const writing: Writing = {
    ...{ name, random, steps: [], marks: [], mayLeave: [], stages: [], depth: 0 },
    waits: { leastMs: 0, mostMs: 0 },
    parts: Array.from({ length: random.between(KINDS.least, KINDS.most) }, () => oneOf(parts, random)),
    long: { leftMs: random.unit() < LONG_WAITS.share ? LONG_WAITS.togetherMs : 0 },
  };
  const first = line(writing, random.between(1, 3), marking(writing, 'end', "'end'", ['end']));
  const awaits = random.unit() < 0.4 ? { event: `${name}-go`, isPaused: random.unit() < 0.7 } : null;
  if (awaits !== null) {
    add(writing, { type: 'event-trigger', event: awaits.event, timeout: 10 * STEP_TIMEOUT_MS, onSuccess: first });
  }
  const definition = { id: name, version: '1', owner: 'chaos', steps: writing.steps.toReversed() };
  const { marks: leaves, mayLeave, stages, waits: takes } = writing;
  return {
    definition,
    input: programInput,
    awaits,
    leaves,
    mayLeave,
    stages: stages.toReversed(),
    takes,
    isContested: random.unit() < CONTESTED,
  };
}

const oneOf = <Value>(values: readonly Value[], random: Random): Value => values[random.between(0, values.length - 1)]!;

function line(writing: Writing, length: number, next: string): string {
  let first = next;
  for (let count = 0; count < length; count++) {
    const mayBranch = writing.depth < 2 && writing.steps.length < ENOUGH_STEPS;
    const some = writing.parts.filter((part) => mayBranch || part !== branching);
    first = oneOf(some.length === 0 ? [waitingInVain] : some, writing.random)(writing, first);
  }
  return first;
}

const nextId = ({ steps }: Writing): string => `s${steps.length}`;

function add(writing: Writing, step: Record<string, Json>): string {
  const id = nextId(writing);
  writing.steps.push({ id, onSuccess: 'fail', onFailure: 'fail', ...step });
  return id;
}

interface Code {
  readonly before?: string;
  readonly output?: string;
  readonly effect?: string;
}

/** A task that marks the log with what an expression comes to. @param expected what it has to, each time that the task succeeds */
function marking(
  writing: Writing,
  next: string,
  expression: string,
  expected: readonly (string | number)[],
  { before = '', output = 'null', effect = '' }: Code = {},
  more: Record<string, Json> = {},
): string {
  const head = `${writing.name}.${nextId(writing)}=`;
  const marks = expected.map((value) => `${head}${value}`);
  writing.marks.push(...marks);
  if (writing.depth === 0) writing.stages.push([]);
  writing.stages.at(-1)!.push(...marks);
  const mark = `{ kind: 'append', key: '${programLog}', value: '${head}' + ${expression} + ' ' }`;
  const source = `${before} return { output: ${output}, effects: [${mark}, ${effect}] };`;
  return add(writing, { type: 'task', source, timeout: STEP_TIMEOUT_MS, onSuccess: next, ...more });
}

/** Notes why the step before it failed. In a branch, that of another may have failed since. */
const handling = (writing: Writing, next: string, reason: string): string =>
  writing.depth === 0 ? marking(writing, next, 'input.failure.reason', [reason]) : next;

const drawRetries = (random: Random) => ({
  maxAttempts: random.between(1, 3),
  backoffMs: Math.round(10 * 100 ** random.unit()),
  factor: 1,
});

/** Chance takes up to half of each backoff away. */
function backOff({ waits }: Writing, attempts: number, backoffMs: number): void {
  waits.leastMs += (attempts - 1) * Math.floor(backoffMs / 2);
  waits.mostMs += (attempts - 1) * backoffMs;
}

/** Succeeds at one of the attempts that it has, mostly at the last. */
const retried: Part = (writing, next) => {
  const retryPolicy = drawRetries(writing.random);
  const attempt = Math.min(retryPolicy.maxAttempts, writing.random.between(1, 3));
  backOff(writing, attempt, retryPolicy.backoffMs);
  const before = `if (input.attempt < ${attempt}) throw new Error('not yet');`;
  // It never expects what is there, and so changes nothing.
  const effect = `{ kind: 'compare-and-set', key: '${programLog}', expected: '?', value: null }`;
  return marking(writing, next, 'input.attempt', [attempt], { before, effect }, { retryPolicy });
};

const failures: readonly (readonly [reason: string, code: string, limits: Record<string, Json>])[] = [
  ['error', "throw new Error('never');", {}],
  ['fuel', 'while (true) {}', { resourceLimits: { fuel: 1_000_000 } }],
  ['timeout', 'while (true) {}', { timeout: 1 }],
  ['output', "return { output: 'more '.repeat(200) };", { resourceLimits: { outputBytes: 500 } }],
  ['effects', "return { output: null, effects: [{ kind: 'unheard-of' }] };", {}],
];

/** Fails at each attempt that it has. One more would succeed. */
const failing: Part = (writing, next) => {
  const [reason, code, limits] = oneOf(failures, writing.random);
  const retryPolicy = drawRetries(writing.random);
  backOff(writing, retryPolicy.maxAttempts, retryPolicy.backoffMs);
  const before = `if (input.attempt <= ${retryPolicy.maxAttempts}) { ${code} }`;
  const onFailure = handling(writing, next, reason);
  return marking(writing, 'fail', 'input.attempt', [], { before }, { ...limits, retryPolicy, onFailure });
};

const deciding: Part = (writing, next) => {
  const { condition, holds } = drawCondition(writing.random);
  return add(writing, { type: 'condition', condition, [holds ? 'onSuccess' : 'onFailure']: next });
};

const looping: Part = (writing, next) => {
  const rounds = Array.from({ length: writing.random.between(1, 3) }, (_, round) => round + 1);
  const body = `s${writing.steps.length + 1}`;
  const condition = { compare: { path: `outputs.${body}`, is: 'less', value: rounds.length } };
  const test = add(writing, { type: 'condition', condition, onSuccess: body, onFailure: next });
  const before = `const round = (input.outputs.${body} ?? 0) + 1;`;
  return marking(writing, test, 'round', rounds, { before, output: 'round' });
};

const calling: Part = (writing, next) => {
  const call = `s${writing.steps.length + 1}`;
  const condition = { compare: { path: `outputs.${call}`, is: 'equal', value: 1 } };
  const onSuccess = add(writing, { type: 'condition', condition, onSuccess: next });
  return add(writing, { type: 'module-call', module: moduleOfOne, timeout: STEP_TIMEOUT_MS, onSuccess });
};

const waitingInVain: Part = (writing, next) => {
  const { random, long, waits } = writing;
  const isLong = long.leftMs >= LONG_WAITS.mostMs;
  const timeout = isLong
    ? random.between(LONG_WAITS.leastMs, LONG_WAITS.mostMs)
    : Math.round(20 * 100 ** random.unit());
  long.leftMs -= timeout;
  waits.leastMs += timeout;
  waits.mostMs += timeout;
  return add(writing, {
    type: 'event-trigger',
    event: 'never',
    timeout,
    onFailure: handling(writing, next, 'timeout'),
  });
};

/** Publishes an event, and then waits for it. */
const echoing: Part = (writing, next) => {
  const wait = `s${writing.steps.length + 1}`;
  const event = `${writing.name}-${wait}`;
  const onSuccess = marking(writing, next, `input.outputs.${wait}`, [wait]);
  add(writing, { type: 'event-trigger', event, timeout: STEP_TIMEOUT_MS, onSuccess });
  const effect = `{ kind: 'publish-event', event: '${event}', payload: '${wait}' }`;
  return marking(writing, wait, "'told'", ['told'], { effect });
};

/** In a third of them one branch fails, and ends the others wherever they are. */
const branching: Part = (writing, next) => {
  const { random } = writing;
  const fails = random.unit() < 1 / 3;
  const after = fails ? { onFailure: handling(writing, next, 'branch') } : { onSuccess: next };
  if (writing.depth === 0) writing.stages.push([]);
  const waits = [0, 1].map(() => ({ leastMs: 0, mostMs: 0 }));
  const branches = waits.map((own, place) => {
    const marks = fails && place > 0 ? writing.mayLeave : writing.marks;
    const branch = { ...writing, marks, waits: own, depth: writing.depth + 1 };
    return line(branch, random.unit() < 0.3 ? 2 : 1, fails && place === 0 ? 'fail' : 'end');
  });
  const awaited = fails ? waits.slice(0, 1) : waits;
  writing.waits.leastMs += Math.max(...awaited.map(({ leastMs }) => leastMs));
  writing.waits.mostMs += Math.max(...awaited.map(({ mostMs }) => mostMs));
  return add(writing, { type: 'parallel', branches: random.unit() < 0.5 ? branches : branches.toReversed(), ...after });
};

const parts: readonly Part[] = [
  retried,
  retried,
  failing,
  deciding,
  looping,
  calling,
  waitingInVain,
  waitingInVain,
  echoing,
  branching,
  branching,
];
