import type { Evidence } from '@qflow/checkers';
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
} from './judge-checks.ts';

/** The checks that the framework adds to every experiment. */
export const frameworkChecks = (liveness: Liveness | null, hitsDependency = false): readonly Explanation[] => [
  {
    name: BACK_TO_STEADY_STATE,
    meaning: 'After the faults the system returns to its steady state, within the bound.',
    category: 'recovery',
    advice: liveness === null || liveness.madeProgress ? lateRecoveryAdvice : standstillAdvice(liveness),
  },
  {
    name: SERVES_UNDER_HARM,
    meaning: 'Some requests succeed during faults that the system should survive.',
    category: 'liveness',
    advice:
      'The system stood still under a fault that it should tolerate (promises.failover). Check that the quorum size and replication factor allow for a faulty node, and that automatic failover is turned on.',
  },
  {
    name: HONEST_HEALTH,
    meaning: 'A system whose nodes all report ready serves requests.',
    category: 'liveness',
    advice:
      'The nodes reported ready and did not serve. Check that "ready" asks an endpoint for readiness, and not one that only shows a live process. A health check has to depend on everything that a write needs, such as a quorum of voters or a live connection.',
  },
  {
    name: FAILS_OVER,
    meaning: 'Other nodes take over from the victims of a fault in time.',
    category: 'liveness',
    advice:
      'The failover took longer than promised (promises.failover). Check the election and heartbeat timeouts, and that automatic failover is turned on.',
  },
  {
    name: STARTS_AGAIN,
    meaning: 'A node that was stopped starts again with its stored data.',
    category: 'recovery',
    advice:
      'A node did not come back from its own data, and its log says why. Check the settings for crash recovery and for rejoining, and whether a lock file or a bootstrap flag blocks a second start.',
  },
  {
    name: TERMINATES,
    meaning: 'A simulated run comes to an end.',
    category: 'liveness',
    advice: 'Find the loop in the stack. On a real machine this code would keep a core busy for good.',
  },
  {
    name: STAYS_UP,
    meaning: 'No node exits by itself.',
    category: 'recovery',
    advice:
      'A node exited instead of riding out the fault, and its log says why. Check its resource limits, and any setting that makes it exit on a lost quorum or an I/O error. If a supervisor is meant to restart it, add "stays-up" to "accept".',
  },
  {
    name: LIVES,
    meaning: 'No process of the application exits by itself.',
    category: 'recovery',
    advice: exitAdvice,
  },
  {
    name: RECOVERS,
    meaning: 'After the faults, reads and writes are each served as before, for three seconds on end.',
    category: 'recovery',
    advice: (evidence) => recoveryAdvice(evidence, hitsDependency),
  },
];

/** A process that a signal ended has had no say in it. */
function exitAdvice(evidence: readonly Evidence[]): string | undefined {
  const stack = evidence.filter(({ isStack }) => isStack === true);
  if (stack.some(({ text }) => String(text).includes("Unhandled 'error' event")))
    return 'Handle the error that the log shows. Listen for errors on every pool and connection.';
  if (Object(evidence[0]?.value).signal) return undefined;
  const accept = 'If the process exits on purpose and a supervisor restarts it, add "lives" to "accept".';
  return stack.length > 0 ? `Handle the error that the log shows. ${accept}` : accept;
}

/** By the last request that failed after the faults. A restarted process has new connections, so only a dependency's fault breaks them. */
function recoveryAdvice(evidence: readonly Evidence[], hitsDependency: boolean): string | undefined {
  const failed = evidence.findLast(({ type }) => type === 'fail' || type === 'info');
  const isServerError = Number(Object(failed?.exchange).status) >= 500;
  if (failed?.cause !== 'timeout' && !isServerError) return undefined;
  if (!hitsDependency) return 'Look for state that the fault left behind, such as a lock without expiry.';
  return isServerError
    ? 'Reconnect after a lost connection, and discard a connection or session after an error.'
    : 'Give each call a timeout, return pooled connections on every error path, and reconnect after a lost connection.';
}

const lateRecoveryAdvice =
  'The system did not recover within the promised time (promises.within). Check the reconnect back-off, and the rejoin or retry intervals.';

const standstillAdvice = (liveness: Liveness): string => `${lateRecoveryAdvice} ${standstillLead(liveness)}`;

function standstillLead({ could, alive, able, needed }: Liveness): string {
  if (could)
    return 'Find out what the nodes waited for: enough of them were alive and connected, and they decided nothing.';
  const idle = alive.filter((node) => !able.includes(node));
  return idle.length > 0
    ? `Read in the node logs why ${idle.join(', ')} ran and took no part: ${needed} nodes are needed, and ${able.length} were left.`
    : `Read in the node logs why only ${alive.length} of the ${needed} needed nodes came back.`;
}
