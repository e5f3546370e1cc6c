import type { StepRun } from '@qflow/ports';
import { describe, expect, test } from 'vitest';
import { createSandbox } from './create-sandbox.ts';
import { assembleStep } from './testing/assemble.ts';
import { preparedEngine } from './testing/prepared-engine.ts';
import { javaScriptStep, wasmStep } from './testing/step.ts';

/** A cache may go by the code, the execution or the step, so the same step runs again, and then in another execution. */
function expectAlwaysFirst(step: StepRun, before = step): void {
  const sandbox = createSandbox(preparedEngine());
  for (const next of [step, { ...step, step: 'second' }, { ...step, execution: 'execution-2' }]) {
    sandbox.run(before);
    const outcome = sandbox.run(next);

    expect(outcome).toMatchObject({ outcome: 'completed', output: 1 });
    expect(outcome).toEqual(createSandbox(preparedEngine()).run(next));
  }
}

describe('a JavaScript step sees no global of an earlier step', () => {
  const counting = (end: string) =>
    javaScriptStep(`globalThis.runs = (globalThis.runs ?? 0) + 1; ${end}`, { limits: { fuel: 5_000_000 } });

  test.each([
    ['with the same code', 'return { output: runs }'],
    ['that threw', 'throw new Error("no")'],
    ['that never settled', 'return new Promise(() => {})'],
    ['that ran out of fuel', 'while (true) {}'],
    ['whose memory grew', 'globalThis.large = new ArrayBuffer(2e6)'],
  ])('%s', (_, end) => expectAlwaysFirst(counting('return { output: runs }'), counting(end)));
});

// Byte 10 of the memory is the digit of the output.
test.each([
  ['global', '(global.set $runs (i32.add (global.get $runs) (i32.const 1)))', '(global.get $runs)'],
  [
    'memory',
    '(i32.store (i32.const 64) (i32.add (i32.load (i32.const 64)) (i32.const 1)))',
    '(i32.load (i32.const 64))',
  ],
])('a WebAssembly step sees no %s of an earlier run of its module', (_, count, runs) => {
  const code = `${count} (i32.store8 (i32.const 10) (i32.add (i32.const 48) ${runs}))`;

  expectAlwaysFirst(wasmStep(assembleStep(code, '(global $runs (mut i32) (i32.const 0))')));
});
