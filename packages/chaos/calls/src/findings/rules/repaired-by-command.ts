import type { Rule } from './rule.ts';

export const repairedByCommand: Rule<'repaired-by-command'> = {
  check: 'across-systems',
  title: ({ race, what }) => `${race} leaves a wrong state of ${what} until a command runs`,
  sentence: ({ failure, command }, sentenceOf) => `${sentenceOf(failure)}, until ${command} runs`,
  cure: 'Check that the command runs often enough for this state to be harmless until then.',
  traits: (occurrence, idOf) => [idOf({ ...occurrence, violation: occurrence.violation.failure })],
};
