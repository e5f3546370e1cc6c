import type { RunawayFlow } from '../controls/controls.ts';
import { runawayModules } from './runaway-modules.ts';

const mebibyte = 1024 * 1024;

/** Little of everything, so that it is used up at once; and time enough for that on a machine that is busy. */
const small = { fuel: 5_000_000, memoryBytes: 8 * mebibyte, outputBytes: 1_024, stackBytes: 64 * 1_024 };
const enoughMs = 5_000;
/** As much as any step may have, so that the clock runs out first, or nearly so. */
const endless = { ...small, fuel: 2_000_000_000 };

type Code = { readonly source: string } | { readonly module: string };

const steps = {
  'never-ends': { ends: 'deadline', source: 'while (true) {}' },
  loops: { ends: 'fuel', source: 'while (true) {}' },
  allocates: { ends: 'memory', source: 'const all = []; while (true) all.push(new Uint8Array(65536));' },
  recurses: { ends: 'stack', source: 'const deeper = (depth) => deeper(depth + 1) + 1; return { output: deeper(0) };' },
  'returns-too-much': { ends: 'output', source: "return { output: 'more '.repeat(1000) };" },
  prints: { ends: 'error', source: "while (true) console.log('more');" },
  'reaches-out': { ends: 'error', source: "return { output: require('node:fs').readdirSync('/') };" },
  'module-loops': { ends: 'fuel', module: runawayModules.loops },
  'module-allocates': { ends: 'memory', module: runawayModules.allocates },
  'module-recurses': { ends: 'stack', module: runawayModules.recurses },
  'module-returns-too-much': { ends: 'output', module: runawayModules.returnsTooMuch },
  'module-reaches-out': { ends: 'error', module: runawayModules.reachesOut },
} as const satisfies Readonly<Record<string, Pick<RunawayFlow, 'ends'> & Code>>;

export type RunawayKind = keyof typeof steps;
export const runawayKinds = Object.keys(steps) as [RunawayKind, ...RunawayKind[]];

/** A flow of one step that does no good. */
export function runawayFlow(kind: RunawayKind, owner: string): RunawayFlow {
  const { ends, ...code } = steps[kind];
  const limits = ends === 'deadline' ? endless : small;
  const type = 'source' in code ? 'task' : 'module-call';
  return {
    ends,
    limits,
    definition: {
      id: `${owner}-${kind}`,
      version: '1',
      owner,
      steps: [{ id: 'step', type, ...code, timeout: ends === 'deadline' ? 500 : enoughMs, resourceLimits: limits }],
    },
  };
}
