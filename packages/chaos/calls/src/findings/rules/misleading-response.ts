import { atFaultedCall } from '../pieces.ts';
import { traitsOfCall } from '../traits.ts';
import type { Rule } from './rule.ts';
import { describeRead } from './wrong-read.ts';

export const misleadingResponse: Rule<'misleading-response'> = {
  check: 'clean-responses',
  title: ({ failure }) => `a response misleads its client when ${failure}`,
  sentence: (violation) =>
    violation.sender === 'read'
      ? describeRead(violation)
      : `the client got ${violation.status}, which blames its request`,
  cure: 'Respond with 503 when a dependency fails, unless the fallback is intended.',
  // A shared step, such as the check of a login, misleads every operation alike.
  traits: (occurrence) => [String(occurrence.violation.status), ...traitsOfCall(occurrence)],
  damage: (occurrence) => [atFaultedCall(occurrence)],
};
