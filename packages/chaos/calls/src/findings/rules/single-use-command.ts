import { withoutNumber } from '@qflow/core';
import { atFaultedCall } from '../pieces.ts';
import { traitsOfCall } from '../traits.ts';
import { describeSecondStart } from './broken-start.ts';
import type { Rule } from './rule.ts';

export const singleUseCommand: Rule<'single-use-command'> = {
  check: 'runs-twice',
  title: () => 'a command of "before" cannot run twice',
  sentence: describeSecondStart,
  cure: 'If deployments run this command, make it skip the work that is done already.',
  traits: (occurrence) => [withoutNumber(occurrence.violation.subject), ...traitsOfCall(occurrence)],
  damage: (occurrence) => [atFaultedCall(occurrence)],
};
