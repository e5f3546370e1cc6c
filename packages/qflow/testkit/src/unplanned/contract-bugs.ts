import type { UnplannedBug } from './bug.ts';

const sandbox = '../../sandbox/src';

/** One bug for each contract that simulation can test. They were written with the checks in view, so they count in no detection rate. */
export const contractBugs: readonly (Pick<UnplannedBug, 'name' | 'file' | 'change'> & { readonly shows: string })[] = [
  {
    name: 'used-engine-not-restored',
    shows: 'sandbox-isolation is broken',
    file: `${sandbox}/javascript/run-javascript.ts`,
    change: [
      'spare = undefined;\n    restore(image, engine, isBlank);',
      'if (engine !== spare) restore(image, engine, isBlank);\n    spare = undefined;',
    ],
  },
  {
    name: 'nan-bits-shown',
    shows: 'sandbox-determinism is broken',
    file: `${sandbox}/wasm/instrument.ts`,
    change: [' || code === opcode.f64CopySign', ''],
  },
  {
    name: 'grown-engine-reused',
    shows: 'script-limits is broken',
    file: `${sandbox}/javascript/run-javascript.ts`,
    change: [' && engine.memory.buffer.byteLength === smallestMemoryBytes', ''],
  },
  {
    name: 'module-cached-with-its-first-limit',
    shows: 'module-limits is broken',
    file: `${sandbox}/wasm/run-module.ts`,
    change: ['one.maximumPages === maximumPages && ', ''],
  },
  {
    name: 'one-promise-job-run',
    shows: 'step-results is broken',
    file: `${sandbox}/javascript/run-javascript.ts`,
    change: ['runtime, -1, place', 'runtime, 1, place'],
  },
  {
    name: 'effects-in-reverse',
    shows: 'effects is broken',
    file: 'ledger/commit-leg.ts',
    change: ['effectsOf(result).forEach(', 'effectsOf(result).toReversed().forEach('],
  },
  {
    name: 'one-step-too-many',
    shows: 'step-count is broken',
    file: 'flows/walk.ts',
    change: ['>= this.#flow.greatestSteps', '> this.#flow.greatestSteps'],
  },
  {
    name: 'retired-definition-kept',
    shows: 'versions is broken',
    file: 'ledger/flow-operation.ts',
    change: ['set(kept, ', 'set(state.definitions, '],
  },
  {
    name: 'wait-starts-anew-after-a-restart',
    shows: 'waits-keep-deadlines',
    file: 'flows/on-checkpoint.ts',
    change: ['restored ?? before?.sinceMs', 'before?.sinceMs'],
  },
  {
    name: 'keys-normalized',
    shows: 'exact-text is broken',
    file: 'ledger/sections.ts',
    change: ['encode(keyCodec, key)', 'encode(keyCodec, key.normalize())'],
  },
  {
    name: 'full-register-refused',
    shows: 'size-limits is broken',
    file: 'ledger/operation.ts',
    change: ['encoder.encode(text).length >', 'encoder.encode(text).length >='],
  },
];
