import type { Violation } from '../../cases/violation.ts';
import type { Rule } from './rule.ts';

declare module '../../cases/violation.ts' {
  interface Evidence {
    /** One run of `command` has put the state of `failure` right. */
    'repaired-by-command': { failure: Violation; command: string };
  }
}

export const repairedByCommand: Rule<'repaired-by-command'> = {
  check: 'across-systems',
  consequence: 'minor',
  title: ({ race, what }) => `${race} leaves a wrong state of ${what} until a command runs`,
  sentence: ({ failure, command }, sentenceOf) => `${sentenceOf(failure)}, until ${command} runs`,
  cure: 'Check that the command runs often enough for this state to be harmless until then.',
  traits: (occurrence, idOf) => [idOf({ ...occurrence, violation: occurrence.violation.failure })],
};
