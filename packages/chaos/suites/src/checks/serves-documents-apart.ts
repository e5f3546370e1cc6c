import { type Checker, fail, inconclusive, operations, pass } from '@qflow/checkers';
import { partitionsOf } from '@qflow/core';

export interface ServesDocumentsApartOptions {
  /** Entries that each side has to acknowledge in a partition. */
  readonly atLeast: number;
}

/** Reads operations `add`, and the fault events that prove and heal a partition, which name the nodes that are cut off. */
export function servesDocumentsApart({ atLeast }: ServesDocumentsApartOptions): Checker {
  return {
    name: 'serves-documents-apart',
    meaning: 'While the cluster is cut in two, nodes on both sides accept changes to documents.',
    category: 'liveness',
    advice:
      'A node refused changes while it was cut off. Check that it acknowledges a change without waiting for its peers.',

    check(history) {
      const adds = operations(history).filter(({ f }) => f === 'add');
      const measured: { cutOff: number; others: number }[] = [];
      let unjudged: string | null = null;
      for (const { harmed, alsoHarmed, fromIndex, toIndex, faultEvent } of partitionsOf(history)) {
        const within = adds.filter(({ invocation }) => {
          return invocation.index > fromIndex && invocation.index < toIndex && !alsoHarmed.has(invocation.node ?? '');
        });
        const acknowledged = within.filter(({ outcome, completion }) => {
          return outcome === 'ok' && completion !== undefined && completion.index < toIndex;
        });
        const cutOff = acknowledged.filter(({ completion }) => harmed.has(completion?.node ?? '')).length;
        const others = acknowledged.length - cutOff;
        if (cutOff >= atLeast && others >= atLeast) {
          measured.push({ cutOff, others });
          continue;
        }
        const asked = within.filter(({ invocation }) => harmed.has(invocation.node ?? '')).length;
        // Too few clients at one side show nothing; clients that were not served do.
        if (cutOff < atLeast ? asked < 2 * atLeast : within.length - asked < 2 * atLeast) {
          unjudged ??= `${asked} of ${within.length} entries were added at nodes that are cut off`;
          continue;
        }
        return fail(
          `cut off, ${[...harmed].sort().join(', ')} acknowledged ${cutOff} entries, the others ${others}: at least ${atLeast} each were expected`,
          [{ ...faultEvent }],
        );
      }
      return measured.length > 0 ? pass(measured) : inconclusive(unjudged ?? 'no partition was verified');
    },
  };
}
