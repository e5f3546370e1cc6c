import { meaningsOfChecks } from './checks.golden.ts';

/** What each check holds, for people who meet its name for the first time. Checks of a user's own explain themselves. */
export const meanings: Readonly<Record<string, string>> = {
  ...meaningsOfChecks,
  // The framework's own.
  'back-to-steady-state': 'After the harm everything is as it was before, within the bound.',
  'serves-under-harm': 'Somebody is served while harm is done that the system should survive.',
  'starts-again': 'A node that was stopped in an orderly way starts again over what it has stored.',
};
