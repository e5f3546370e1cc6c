import type { AttestableOutcome, Json, Sandbox, StepRun, StepUsage } from '@qflow/ports';

/** Counted so that a step takes this long on an idle machine. */
const fuelPerMs = 3_000_000;

interface Seen {
  readonly input: Json;
  readonly attempt: number;
}

/**
 * Steps whose source is JSON instead of JavaScript: `{"output": …, "effects": […], "failsUntil": n, "takesMs": n}`. Fast, for
 * runs over many seeds. `{n}` in a text stands for the field `n` of the flow's input.
 */
export const scriptedSandbox: Sandbox = {
  run(step: StepRun): AttestableOutcome {
    const seen = step.input as unknown as Seen;
    const source = step.code.kind === 'javascript' ? step.code.source : new TextDecoder().decode(step.code.module);
    const script = JSON.parse(source) as {
      readonly output?: Json;
      readonly effects?: readonly Json[];
      readonly failsUntil?: number;
      readonly takesMs?: number;
    };
    const used: StepUsage = { fuel: fuelPerMs * (script.takesMs ?? 1), memoryBytes: 0, outputBytes: 0 };
    if (seen.attempt < (script.failsUntil ?? 0)) {
      return { outcome: 'error', message: 'as the script says', encoding: new Uint8Array(0), used };
    }
    const output = fill(script.output ?? null, seen);
    const effects = (script.effects ?? []).map((effect) => fill(effect, seen));
    return { outcome: 'completed', output, effects, encoding: new Uint8Array(0), used };
  },
};

function fill(value: Json, seen: Seen): Json {
  if (typeof value === 'string') {
    const fields = seen.input as Readonly<Record<string, Json>>;
    return value.replace(/\{(\w+)\}/g, (_, name: string) => String(fields[name]));
  }
  if (typeof value !== 'object' || value === null) {
    return value;
  }
  return Array.isArray(value)
    ? value.map((item) => fill(item as Json, seen))
    : Object.fromEntries(Object.entries(value).map(([name, item]) => [name, fill(item as Json, seen)]));
}
