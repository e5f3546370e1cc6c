import type { Target } from '../cluster/target.ts';
import { toleranceOf } from '../cluster/tolerance.ts';
import type { Experiment } from './experiment.ts';

type Subject = Pick<Target, 'name' | 'size' | 'attached' | 'services' | 'tolerance'>;

const subjects = { leader: 'a leader', quorum: 'a quorum', peers: 'peers' } as const;
/** Of two nodes, no majority is left when one fails. */
const SMALLEST_QUORUM_CLUSTER = 3;

/**
 * Marks an experiment whose question is about something that the target does not have.
 * @param areIndependent the target's servers do not know each other, as those of an application
 */
export function withNeedsOf(target: Subject, experiment: Experiment, areIndependent = false): Experiment {
  const { about } = experiment;
  const lack = about && lackOf(target, about, experiment.cluster.nodes, areIndependent);
  return lack ? { ...experiment, inapplicable: `it is about ${subjects[about]}, and ${lack}` } : experiment;
}

function lackOf(
  target: Subject,
  about: keyof typeof subjects,
  written: number,
  areIndependent: boolean,
): string | null {
  const [service] = target.services ?? [];
  const nodes = service?.nodes.length ?? target.attached?.nodes ?? target.size ?? written;
  if (nodes === 1) return `target "${target.name}" has one ${service === undefined ? 'node' : 'server'}`;
  if (areIndependent) return `the servers of target "${target.name}" are independent of each other`;
  if (about !== 'quorum') return null;
  if (nodes < SMALLEST_QUORUM_CLUSTER) return `target "${target.name}" has ${nodes} nodes`;
  return (service?.tolerance ?? toleranceOf(target, nodes)) === 0
    ? `target "${target.name}" needs all its nodes`
    : null;
}

/** The experiment with the question that its run does answer, and with its own among the parts left out. */
export function withOpenQuestion(experiment: Experiment): Experiment {
  const { inapplicable, question, leftOut = [] } = experiment;
  const what = `the question "${question}"`;
  if (inapplicable === undefined || question === PLAIN_QUESTION) return experiment;
  return {
    ...experiment,
    question: PLAIN_QUESTION,
    expectation: 'Every check holds.',
    leftOut: [{ what, why: inapplicable }, ...leftOut],
  };
}

const PLAIN_QUESTION = 'Do the checks hold under the faults of this experiment?';
