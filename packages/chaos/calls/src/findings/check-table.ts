import type { Checker } from '@qflow/checkers';

type Check = Pick<Checker, 'meaning' | 'category' | 'onlyWarns'>;

/** The checks of `races` and `calls`, by the names that `accept` takes. One with `onlyWarns` has only rules for notes. */
export const checks = {
  lives: { category: 'recovery', meaning: 'No process of the application exits by itself.' },
  'serial-order': {
    category: 'safety',
    meaning: 'Two concurrent requests end as they would in some order, or as one alone with the other refused.',
  },
  'all-or-nothing': {
    category: 'safety',
    meaning: 'An acknowledged request has its whole effect, and any other has all of it or none.',
  },
  'at-most-once': { category: 'safety', meaning: 'No part of a request takes effect twice, whoever retries it.' },
  'retry-completes': { category: 'safety', meaning: 'A safe retry by the client finishes a request that has failed.' },
  'correct-reads': { category: 'safety', meaning: 'A read shows the stored state, or fails.' },
  invariant: { category: 'safety', meaning: 'After each case the command of "invariant" exits with 0.' },
  'no-leaks': {
    category: 'recovery',
    meaning: 'No transaction and no lock outlives its request, and no key loses its expiry.',
  },
  'serves-again': {
    category: 'recovery',
    meaning: 'Every request gets a response. After each case a plain request works, and each timer goes on.',
  },
  'start-resumes': {
    category: 'recovery',
    meaning: 'A first start that was killed comes to the same end when it runs again.',
  },
  'starts-together': {
    category: 'safety',
    meaning: 'Two instances that start at once both succeed, and leave what they leave one after the other.',
  },
  'across-systems': {
    category: 'safety',
    meaning: 'A failed request leaves nothing in any system, and no message is sent twice.',
  },
  'clean-responses': {
    category: 'safety',
    meaning: 'A race or a failed call leads to no response that misleads its client.',
  },
  'exact-state': {
    category: 'safety',
    onlyWarns: true,
    meaning: 'Logs, caches, counts of attempts and rows that a retry uses end as they do without a race or a fault.',
  },
  'keeps-trying': {
    category: 'recovery',
    meaning: 'The application connects again after a dependency has refused its logins for a moment.',
  },
  'runs-twice': {
    category: 'recovery',
    onlyWarns: true,
    meaning: 'A command of "before" that has finished can run again.',
  },
  'same-outcome': {
    category: 'safety',
    onlyWarns: true,
    meaning: 'A case that has failed fails again when it is repeated.',
  },
} as const satisfies Record<string, Check>;

export type CheckName = keyof typeof checks;
