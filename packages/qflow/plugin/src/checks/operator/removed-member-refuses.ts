import { type Checker, fail, inconclusive, isFaultEvent, pass } from '@qflow/checkers';
import { operatorEvents, type RemovedMember } from '../../controls/operator-control.ts';

/** Judges the responses that the fault `remove-member` has recorded. */
export function removedMemberRefuses(): Checker {
  return {
    name: 'removed-member-refuses',
    meaning: 'A validator that knows of its removal refuses every write, says why, and does not report ready.',
    category: 'safety',
    isFinalOnceFailed: true,

    check({ events }) {
      const probes = events.filter(isFaultEvent).filter(({ f }) => f === operatorEvents.removedMember);
      for (const probe of probes) {
        const { node, isReady, responses } = probe.value as RemovedMember;
        const wrong = [...responses.flatMap(problemWith), ...(isReady ? ['reported ready'] : [])];
        if (wrong.length > 0) return fail(`after its removal ${node} ${wrong.join(', ')}`, [{ ...probe }]);
      }
      const responses = probes.flatMap(({ value }) => (value as RemovedMember).responses);
      if (responses.length === 0) return inconclusive('no removed validator got a request');
      const open = responses.find(({ type }) => type === 'info');
      return open === undefined
        ? pass([{ refusals: responses.length }])
        : inconclusive(`a ${open.write} write has no known outcome: ${open.error}`, { events: 0 });
    },
  };
}

function problemWith({ write, type, error, code }: RemovedMember['responses'][number]): readonly string[] {
  if (type === 'ok') return [`acknowledged a ${write} write`];
  return type === 'fail' && code !== 'removed' ? [`refused a ${write} write for another reason (${error})`] : [];
}
