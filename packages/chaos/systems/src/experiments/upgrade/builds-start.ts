import { type Checker, fail, inconclusive, isFaultEvent, pass } from '@qflow/checkers';

/** Every node started with every build that it was given, over the data of the other. */
export function buildsStart(): Checker {
  return {
    name: 'builds-start',
    meaning: 'Every node started with every build that it was given, over the data of the other.',
    category: 'liveness',
    advice:
      'One build did not start on the data of the other. Check the supported upgrade path, and any setting that pins the storage format or protocol version. A new format may be written only once no rollback is needed.',
    check({ events }) {
      const changes = events
        .filter(isFaultEvent)
        .filter(({ f, phase }) => (f === 'upgrade' || f === 'downgrade') && phase === 'proved');
      for (const change of changes) {
        const failed = failureIn(change.value);
        if (failed !== undefined) return fail(`${change.f}: ${failed}`, [{ ...change }]);
      }
      return changes.length > 0 ? pass([{ changes: changes.length }]) : inconclusive('no node was given another build');
    },
  };
}

function failureIn(value: unknown): string | undefined {
  const { evidence } = value as { readonly evidence?: { readonly failed?: unknown } };
  return typeof evidence?.failed === 'string' ? evidence.failed : undefined;
}
