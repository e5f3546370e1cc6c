import { type Checker, type Evidence, fail, inconclusive, isNodeEvent, pass } from '@qflow/checkers';
import { injectionWindows } from '@qflow/core';

/** From this share of what it may hold on, a node has to know that it runs short. */
const shortFrom = 0.7;

/**
 * Reads the fault events `little-memory` (proved) and `resources.give-back`, and the node events `pressure` with `{level,
 * resource}`.
 */
export function shedsInTime(): Checker {
  return {
    name: 'sheds-in-time',
    meaning: 'A node that runs short of memory refuses new work before it has none left.',
    category: 'safety',
    reads: ['pressure'],

    check(history) {
      const judged: Evidence[] = [];
      for (const { node, proved, toNs } of injectionWindows(history, 'little-memory', 'resources.give-back')) {
        const memory = memoryOf(proved.value, node);
        if (memory === undefined) continue;
        const said = history.events
          .filter(isNodeEvent)
          .filter((event) => event.node === node && event.event === 'pressure' && event.time < toNs)
          .flatMap(({ value }) => levelOf(value) ?? []);
        const { held, limit } = memory;
        if (said.length > 0) judged.push({ node, held, limit, said: [...new Set(said)] });
        else if (held >= shortFrom * limit) {
          return fail(`${node} held ${held} of the ${limit} MB that it could have, and took no notice`, [
            { ...proved },
          ]);
        }
      }
      return judged.length > 0 ? pass(judged) : inconclusive('no node ran short of memory');
    },
  };
}

/** As the kernel counted when the harm was proved; undefined where the node was left nothing. */
function memoryOf(value: unknown, node: string): { readonly held: number; readonly limit: number } | undefined {
  type Proved = {
    readonly evidence?: { readonly megabytes?: readonly { node: string; held: number; limit: number }[] };
  };
  return (value as Proved | null)?.evidence?.megabytes?.find((one) => one.node === node);
}

function levelOf(value: unknown): string | undefined {
  const { level, resource } = (value ?? {}) as { readonly level?: unknown; readonly resource?: unknown };
  return resource === 'memory' && level !== 'low' ? String(level) : undefined;
}
