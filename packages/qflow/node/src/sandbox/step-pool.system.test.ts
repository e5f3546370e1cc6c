import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import type { AttestableOutcome, Json, StepOrder, StepRun, Unfinished } from '@qflow/ports';
import { caught, type StepRunnerSubject, stepRunnerChecks, stepRunnerCompliance } from '@qflow/ports/compliance';
import { createSandbox, prepareEngine } from '@qflow/sandbox';
import { type BuildOptions, build } from 'esbuild';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { builtEngine } from './in-place.ts';
import { createStepPool, type StepPool, type StepPoolSettings } from './step-pool.ts';

type Answer = AttestableOutcome | Unfinished;

const folder = mkdtempSync(join(tmpdir(), 'step-pool-'));
const workerFile = join(folder, 'worker.cjs');

/** Started here: what the build has stored must give the same. */
const started = prepareEngine(
  gunzipSync(readFileSync(new URL('../../dist/bundle/metered-engine.wasm.gz', import.meta.url))),
);

/** As the product bundles it: one CommonJS file. */
const bundling = { bundle: true, platform: 'node', format: 'cjs', conditions: ['source'] } satisfies BuildOptions;
const here = fileURLToPath(new URL('.', import.meta.url));

beforeAll(() => build({ ...bundling, entryPoints: [join(here, 'worker.ts')], outfile: workerFile }));

/** A thread that runs whole rows without a sandbox. @param outputOf the text of a function of a step and its row */
async function workerThat(name: string, outputOf: string): Promise<string> {
  const outfile = join(folder, `${name}.cjs`);
  const contents = `import { parentPort, workerData } from 'node:worker_threads';
    import { OutcomeBox } from './outcome-box.ts';
    const box = new OutcomeBox(workerData.box);
    parentPort.on('message', ({ runs }) => runs.forEach((run, place) => {
      const outcome = { outcome: 'completed', output: (${outputOf})(run, runs), encoding: [] };
      place + 1 < runs.length ? box.put(outcome) : parentPort.postMessage({ kind: 'outcome', outcome });
    }));
    parentPort.postMessage({ kind: 'ready' });`;
  await build({ ...bundling, stdin: { contents, resolveDir: here }, outfile });
  return outfile;
}

afterAll(() => rmSync(folder, { recursive: true }));

const events: { readonly event: string; readonly value: Json }[] = [];
const pools: StepPool[] = [];

afterEach(async () => {
  await Promise.all(pools.splice(0).map((pool) => pool.close()));
  events.length = 0;
});

function poolOf(changes: Partial<StepPoolSettings> = {}): StepPool {
  const pool = createStepPool({
    workerFile,
    engine: builtEngine,
    workers: 1,
    runningPerOwner: 1,
    waitingPerOwner: 100,
    waiting: 100,
    trace: { emit: (event, value) => events.push({ event, value }) },
    ...changes,
  });
  pools.push(pool);
  return pool;
}

const stepOf = (source: string, changes: Partial<StepRun> = {}): StepRun => ({
  code: { kind: 'javascript', source },
  input: null,
  execution: 'execution-1',
  step: 'first',
  calendarMs: 1_700_000_000_000,
  limits: { memoryBytes: 16 * 1024 * 1024, fuel: 50_000_000, outputBytes: 1024, stackBytes: 128 * 1024 },
  ...changes,
});

/** Runs for ever, as far as the count is concerned. */
const endless = stepOf('while (true) {}', {
  limits: { ...stepOf('').limits, fuel: Number.MAX_SAFE_INTEGER },
});

const runnerSubject = (): StepRunnerSubject => ({
  runner: poolOf({ workers: 2 }),
  sandbox: createSandbox(started),
  until: (condition) => expect.poll(condition, { timeout: 30_000, interval: 1 }).toBe(true) as Promise<void>,
});
stepRunnerCompliance('steps in worker threads', runnerSubject);
caught('steps in worker threads', stepRunnerChecks, {
  'gives each step the outcome that the sandbox gives it, byte for byte': () => {
    const sound = runnerSubject();
    const { runner } = sound;
    const submit: typeof runner.submit = (order, answer) =>
      runner.submit({ ...order, run: { ...order.run, execution: 'another' } }, answer);
    return { ...sound, runner: { submit } };
  },
});

const submit = (pool: StepPool, run: StepRun, changes: Partial<StepOrder> = {}): Promise<Answer> =>
  new Promise((resolve) => pool.submit({ run, owner: 'flow-1', deadlineMs: 30_000, ...changes }, resolve));

const fileWith = (name: string, text: string): string => {
  const file = join(folder, name);
  writeFileSync(file, text);
  return file;
};

const outputOf = (answer: Answer): unknown => (answer.outcome === 'completed' ? answer.output : answer);

describe('the pool of workers', () => {
  test('answers with what the sandbox itself says, byte for byte', async () => {
    const sandbox = createSandbox(started);
    const pool = poolOf({ workers: 2, runningPerOwner: 2 });
    const runs = [
      stepOf('return { output: [Math.random(), Date.now()], effects: [{ a: input }] }', { input: { b: ['ä'] } }),
      stepOf('throw new Error("no")'),
      stepOf('while (true) {}'),
      stepOf('const f = () => f() + 1; f()'),
    ];

    const answers = await Promise.all([...runs, ...runs].map((run) => submit(pool, run)));
    const expected = runs.map((run) => sandbox.run(run));
    expect(answers).toEqual([...expected, ...expected]);
  });

  test("keeps the machine's stack out of the way of the count", async () => {
    const pool = poolOf();
    for (const source of [
      'eval("(".repeat(1e5))',
      'let a = []; for (let i = 0; i < 1e4; i += 1) a = [a]; a.flat(1 / 0)',
    ]) {
      const limits = { ...stepOf('').limits, fuel: 1_000_000_000, stackBytes: 1e9 };
      expect((await submit(pool, stepOf(source, { limits }))).outcome).not.toBe('host-error');
    }
  });

  test('never answers before submit has returned', async () => {
    const pool = poolOf({ waiting: 0 });
    let returned = false;
    const answered = new Promise<boolean>((resolve) => {
      pool.submit({ run: stepOf(''), owner: 'flow-1', deadlineMs: 1000 }, () => resolve(returned));
    });
    returned = true;
    expect(await answered).toBe(true);
  });

  test('ends a step that overruns twice its deadline, and runs the next one in a new thread', async () => {
    const pool = poolOf();
    const [overrun, next] = await Promise.all([
      submit(pool, endless, { deadlineMs: 50 }),
      submit(pool, stepOf('return { output: "next" }')),
    ]);

    expect(overrun).toEqual({ outcome: 'deadline', message: expect.stringContaining('100 ms') });
    expect(outputOf(next)).toBe('next');
    expect(events.map(({ event }) => event)).toEqual(['step-ended', 'step-worker-lost']);
    expect(events[0]?.value).toMatchObject({ execution: 'execution-1', step: 'first', owner: 'flow-1' });
  });
});

describe('a row of steps of one owner', () => {
  const short = (output: number): StepRun => stepOf(`return { output: ${output} }`);

  test('goes to the thread at once, and each step is answered once, in its order', async () => {
    const workerFile = await workerThat('tells-rows', '({ step }, runs) => [step, runs.length]');
    const pool = poolOf({ workerFile });
    const steps = ['a1', 'b1', 'a2', 'b2', 'a3'];
    const answers: unknown[] = [];
    for (const step of steps) {
      const order = { run: stepOf('', { step }), owner: step[0]!, deadlineMs: 30_000 };
      pool.submit(order, (answer) => answers.push(outputOf(answer)));
    }
    await submit(pool, stepOf(''), { owner: 'c' });

    expect(answers).toEqual([...['a1', 'a2', 'a3'].map((step) => [step, 3]), ...['b1', 'b2'].map((step) => [step, 2])]);
  });

  test('tells what is done while a later step runs on', async () => {
    const pool = poolOf();
    const first = submit(pool, short(1));
    void submit(pool, endless, { deadlineMs: 600_000 });

    expect(outputOf(await first)).toBe(1);
  });

  test('gives each step its own deadline, and the rest of the row a new thread', async () => {
    const pool = poolOf();
    const [first, overrun, last] = await Promise.all([
      submit(pool, short(1), { deadlineMs: 600_000 }),
      submit(pool, endless, { deadlineMs: 50 }),
      submit(pool, short(3)),
    ]);

    expect([outputOf(first), overrun.outcome, outputOf(last)]).toEqual([1, 'deadline', 3]);
  });

  test('keeps what was done before its thread was lost, and blames the step that ran', async () => {
    const pool = poolOf({
      workerFile: await workerThat('ends-in-a-row', "({ step }) => step === 'b' ? process.exit() : step"),
    });
    const answers = await Promise.all(['a', 'b', 'c'].map((step) => submit(pool, stepOf('', { step }))));

    expect(answers.map(outputOf)).toMatchObject(['a', { outcome: 'host-error' }, 'c']);
  });

  test('answers with what the sandbox says, also where the outputs do not fit into one box', async () => {
    const pool = poolOf();
    const limits = { ...stepOf('').limits, outputBytes: 200_000 };
    const runs = [1, 20_000, 20_000, 20_000, 150_000, 2].map((length) =>
      stepOf(`return { output: 'x'.repeat(${length}) }`, { limits }),
    );
    const answers = await Promise.all(runs.map((run) => submit(pool, run)));

    expect(answers).toEqual(runs.map(createSandbox(started).run));
    expect(answers.map(({ outcome }) => outcome)).toEqual(runs.map(() => 'completed'));
  });

  test('ends after a long step: others have their turn, and what nobody waits for is not started', async () => {
    const pool = poolOf();
    const long = stepOf('for (let turn = 0; turn < 90_000; turn += 1); return { output: 0 }');
    const order: string[] = [];
    const named = (name: string, run: StepRun, changes: Partial<StepOrder> = {}): Promise<void> =>
      new Promise((resolve) =>
        pool.submit({ run, owner: 'a', deadlineMs: 30_000, ...changes }, ({ outcome }) => {
          order.push(`${name} ${outcome}`);
          resolve();
        }),
      );
    await Promise.all([
      named('long', long),
      named('other', short(1), { owner: 'b' }),
      named('next', short(2)),
      named('aborted', short(3), { isWanted: () => order.length === 0 }),
    ]);

    expect(order).toEqual(['long completed', 'other completed', 'next completed', 'aborted busy']);
  });

  test('counts as waiting until it has begun', async () => {
    const pool = poolOf({ waitingPerOwner: 3 });
    const first = submit(pool, short(1));
    void submit(pool, endless, { deadlineMs: 600_000 });
    void submit(pool, short(3));
    await first;
    void submit(pool, short(4));
    void submit(pool, short(5));

    expect(await submit(pool, short(6))).toMatchObject({ message: expect.stringContaining('3 steps of flow-1') });
  });
});

describe('the bulkhead', () => {
  test('lets one owner hold no more than its part, while others go on', async () => {
    const pool = poolOf({ workers: 2, runningPerOwner: 1 });
    // Neither ends within this test: without the bulkhead no worker would be left for the others.
    void submit(pool, endless, { deadlineMs: 600_000 });
    void submit(pool, endless, { deadlineMs: 600_000 });

    const others = await Promise.all(
      ['a', 'b', 'c'].map((owner) => submit(pool, stepOf('return { output: 1 }'), { owner })),
    );

    expect(others.map(outputOf)).toEqual([1, 1, 1]);
  });

  test('lets an owner wait for the thread that his last step cost, and nobody else', async () => {
    // After the first two threads none ever gets ready.
    const starts = fileWith('starts', '');
    const workerFile = fileWith(
      'starts-twice.cjs',
      `const { appendFileSync, readFileSync } = require('node:fs');
      const { parentPort } = require('node:worker_threads');
      appendFileSync(${JSON.stringify(starts)}, '.');
      parentPort.on('message', ({ runs: [run] }) => {
        while (run.step === 'endless');
        parentPort.postMessage({ kind: 'outcome', outcome: { outcome: 'completed', output: run.step } });
      });
      if (readFileSync(${JSON.stringify(starts)}).length <= 2) parentPort.postMessage({ kind: 'ready', image: 1 });`,
    );
    const pool = poolOf({ workers: 2, runningPerOwner: 1, workerFile });
    const first = submit(pool, stepOf('', { step: 'endless' }), { deadlineMs: 50 });
    void submit(pool, stepOf('', { step: 'endless' }), { deadlineMs: 600_000 });
    await submit(pool, stepOf(''), { owner: 'a' });
    expect((await first).outcome).toBe('deadline');

    const others = await Promise.all(['a', 'b'].map((owner) => submit(pool, stepOf('', { step: owner }), { owner })));
    expect(others.map(outputOf)).toEqual(['a', 'b']);
  });

  test('refuses what would wait too long: of one owner, and of all', async () => {
    const pool = poolOf({ waitingPerOwner: 2, waiting: 3 });
    const step = stepOf('return { output: 1 }');
    const answers = await Promise.all(['a', 'a', 'a', 'b', 'c'].map((owner) => submit(pool, step, { owner })));

    expect(answers.map(({ outcome }) => outcome)).toEqual(['completed', 'completed', 'busy', 'completed', 'busy']);
    expect(answers[2]).toMatchObject({ message: expect.stringContaining('2 steps of a wait already') });
    expect(answers[4]).toMatchObject({ message: expect.stringContaining('3 steps wait already') });
    expect(events.map(({ event }) => event)).toEqual(['step-shed', 'step-shed']);
    // What was refused may be asked for again.
    expect(outputOf(await submit(pool, step, { owner: 'c' }))).toBe(1);
  });
});

describe('a worker thread that fails', () => {
  const ready = "const { parentPort } = require('node:worker_threads'); parentPort.postMessage({ kind: 'ready' });";

  test('while it runs a step: the step attests nothing, and the next one gets a new thread', async () => {
    const pool = poolOf({
      workerFile: fileWith('exits.cjs', `${ready} parentPort.on('message', () => process.exit());`),
    });

    for (const _ of [1, 2]) {
      expect(await submit(pool, stepOf(''))).toEqual({
        outcome: 'host-error',
        message: expect.stringContaining('ended'),
      });
    }
  });

  test('with a full heap: it does not take the process along', async () => {
    const fills = `${ready} parentPort.on('message', () => { const all = []; while (true) all.push(new Array(1e5).fill({})); });`;
    const pool = poolOf({ workerFile: fileWith('fills.cjs', fills) });

    expect(await submit(pool, stepOf(''))).toEqual({
      outcome: 'host-error',
      message: expect.stringContaining('memory'),
    });
  });

  test('before it is ready: whoever waits is told, instead of starting it for ever', async () => {
    const pool = poolOf({ workerFile: fileWith('throws.cjs', "throw new Error('no such engine')") });
    const answers = await Promise.all([submit(pool, stepOf('')), submit(pool, stepOf(''))]);

    expect(answers).toEqual(
      [1, 2].map(() => ({ outcome: 'host-error', message: expect.stringContaining('no such engine') })),
    );
  });
});

test(
  'a thread takes little of what a limit of memory allows',
  needs(existsSync('/proc/self/status'), 'Linux'),
  async () => {
    const counted = (): number => Number(/VmData:\s+(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))![1]) / 1024;
    const megabytes = counted();

    expect(await submit(poolOf(), stepOf('return { output: 1 };'))).toMatchObject({ outcome: 'completed' });
    expect(counted() - megabytes).toBeLessThan(256);
  },
);

describe('closing the pool', () => {
  test('answers everything that runs or waits, and whatever comes later', async () => {
    const pool = poolOf({ workers: 2 });
    const running = submit(pool, endless);
    const waiting = submit(pool, stepOf(''));
    // It was submitted later, so the first one has begun by now.
    await submit(pool, stepOf(''), { owner: 'flow-2' });
    await pool.close();

    for (const answer of [await running, await waiting, await submit(pool, stepOf(''))]) {
      expect(answer.outcome).toBe('host-error');
    }
  });
});
