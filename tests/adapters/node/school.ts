import { fileURLToPath } from 'node:url';
import { copyOf } from '../project.ts';
import { shop } from './shop.ts';

/** Races a guessed function with a limit, a server action, and a function with a lock in memory. */
export async function raceSchool(BUG: string) {
  const project = await shop('node --test school.spec.js', { packages: 'quick', variables: { BUG } });
  return copyOf({ ...project, folder: fileURLToPath(new URL('school', import.meta.url)) }).run('races');
}

export const schoolWith = (outcome: string) => ({
  'function courses.js:takeSeat': outcome,
  'function actions.js:openPoll': outcome,
  'function courses.js:lendBook': 'partial',
});
