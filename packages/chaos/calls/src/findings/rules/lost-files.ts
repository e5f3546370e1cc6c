import type { Rule } from './rule.ts';

export const lostFiles: Rule<'lost-files'> = {
  check: 'all-or-nothing',
  title: ({ who }) => `${who} fails after it has removed files`,
  sentence: ({ files: [first, ...others] }) =>
    `the request failed, and has removed the file ${first}${others.length > 0 ? ` and ${others.length} more` : ''}`,
  cure: 'Remove files only after the commit.',
};
