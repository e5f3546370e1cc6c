import type { Liveness } from '../../result/result.ts';
import { TERMINATES } from './endless.ts';
import type { Explanation } from './explain.ts';
import {
  BACK_TO_STEADY_STATE,
  FAILS_OVER,
  HONEST_HEALTH,
  LIVES,
  RECOVERS,
  SERVES_UNDER_HARM,
  STARTS_AGAIN,
  STAYS_UP,
} from './judge.ts';

/** The checks that the framework adds to every experiment. */
export const frameworkChecks = (liveness: Liveness | null): readonly Explanation[] => [
  {
    name: BACK_TO_STEADY_STATE,
    meaning: 'After the faults the system returns to its steady state, within the bound.',
    category: 'recovery',
    advice: () => (liveness === null || liveness.madeProgress ? undefined : standstillAdvice(liveness)),
  },
  {
    name: SERVES_UNDER_HARM,
    meaning: 'Some requests succeed during faults that the system should survive.',
    category: 'liveness',
  },
  {
    name: HONEST_HEALTH,
    meaning: 'A system whose nodes all report ready serves requests.',
    category: 'liveness',
    advice:
      'Make the health check depend on everything that a write needs, such as a quorum of voters or a live connection.',
  },
  { name: FAILS_OVER, meaning: 'Other nodes take over from the victims of a fault in time.', category: 'liveness' },
  {
    name: STARTS_AGAIN,
    meaning: 'A node that was stopped starts again with its stored data.',
    category: 'recovery',
  },
  {
    name: TERMINATES,
    meaning: 'A simulated run comes to an end.',
    category: 'liveness',
    advice: 'Find the loop in the stack. On a real machine this code would keep a core busy for good.',
  },
  { name: STAYS_UP, meaning: 'No node exits by itself.', category: 'recovery' },
  {
    name: LIVES,
    meaning: 'No process of the application exits by itself.',
    category: 'recovery',
    advice:
      'Handle the error that the log shows. Listen for errors on every pool and connection, and catch them in request handlers and worker loops.',
  },
  {
    name: RECOVERS,
    meaning: 'After the faults, reads and writes are each served as before, for three seconds on end.',
    category: 'recovery',
    advice:
      'Reconnect after a lost connection, return pooled connections on every error path, and give each call a timeout and each lock an expiry.',
  },
];

function standstillAdvice({ could, alive, able, needed }: Liveness): string {
  if (could)
    return 'Find out what the nodes waited for: enough of them were alive and connected, and they decided nothing.';
  const idle = alive.filter((node) => !able.includes(node));
  return idle.length > 0
    ? `Read in the node logs why ${idle.join(', ')} ran and took no part: ${needed} nodes are needed, and ${able.length} were left.`
    : `Read in the node logs why only ${alive.length} of the ${needed} needed nodes came back.`;
}
