import { missingIn } from '../../instruments/effects/compare.ts';
import { allowsTransaction, commitsIn, fixOfCalls, fixOfLateCommit, spansServices } from '../fixes.ts';
import type { Occurrence } from '../occurrence.ts';
import { traitsOfRows, traitsOfStates } from '../traits.ts';
import { isLaggingCount } from '../wrong-rows.ts';
import { laggingCount } from './no-serial-order.ts';
import type { Diagnosis, Rule } from './rule.ts';

export const incomplete: Rule<'incomplete'> = {
  check: 'all-or-nothing',
  title: ({ who, what }) => `${who} reports success without its change of ${what}`,
  sentence: ({ mismatch }) => `the request was acknowledged without its whole effect on ${missingIn(mismatch)}`,
  cure: 'Stop at this error, and respond with 5xx. Report success only after the write has succeeded.',
  cureOfCall: 'Let this error end the call. Return only after the write has succeeded.',
  diagnose: (occurrence, { who, what }) =>
    isLaggingCount(occurrence)
      ? laggingCount(what, `an ignored error in ${who}`)
      : (fixOfLateCommit(occurrence) ?? fixOfCalls(occurrence) ?? fixOfIgnoredError(occurrence)),
  traits: (occurrence) => [...traitsOfRows(occurrence), ...traitsOfStates(occurrence)],
  mayHeal: true,
};

/** No transaction helps a single write, or writes to several services. */
function fixOfIgnoredError(occurrence: Occurrence): Partial<Diagnosis> {
  const commits = commitsIn(occurrence);
  if (commits.length < 2 || spansServices(commits) || !commits.every(allowsTransaction)) return {};
  const end = occurrence.requests?.[0]?.lacksResponse ? 'let its error end the call' : 'respond only after its commit';
  return { cure: `Make all writes in one transaction, and ${end}.` };
}
