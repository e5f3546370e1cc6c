// The parts that the experiments with Byzantine nodes share.
import { type Checker, completedOperations, recovered } from '@qflow/checkers';
import {
  type Experiment,
  type ExperimentDefinition,
  experiment,
  register,
  type Subject,
  seconds,
  twin,
} from '@qflow/core';
import { accusesNoHonestNode } from './checks/chain.ts';
import { registerSafety } from './register-safety.ts';

/** The nodes of a cluster by their parts, and the time that a step of a timeline needs there. */
export interface Cast extends Pick<Subject, 'tolerance' | 'promises'> {
  /** The last nodes, as many as the system tolerates. */
  readonly byzantine: { readonly names: string[] };
  /** The first nodes, as many again. The others have a quorum without them, but only with all Byzantine nodes. */
  readonly few: string[];
  readonly rest: string[];
  /** Long enough for a failover and some blocks. */
  readonly stepMs: number;
}

function castOf({ nodes, tolerance, promises }: Pick<Subject, 'nodes' | 'tolerance' | 'promises'>): Cast {
  const names = Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
  // A system may claim more than a third. The experiments then show the fork.
  const count = Math.min(tolerance, (nodes - tolerance) >> 1);
  return {
    tolerance,
    promises,
    byzantine: { names: names.slice(-tolerance) },
    few: names.slice(0, count),
    rest: names.slice(count, -tolerance),
    stepMs: Math.max(seconds(6), promises?.failoverMs ?? 0),
  };
}

type Fitted = Pick<Experiment, 'harmMs' | 'timeline' | 'leftOut'> & { readonly ownChecks?: readonly Checker[] };

interface Definition extends Pick<ExperimentDefinition, 'name' | 'question' | 'expectation' | 'answeredBy'> {
  /** Why it makes more nodes faulty than the system tolerates. */
  readonly beyondTolerance?: string;
  /** Clients alone can answer its question. */
  readonly needsNoChain?: true;
  of(cast: Cast): Fitted;
}

/** An experiment under a load of registers, for a system that tolerates Byzantine nodes. */
export function byzantineExperiment({ of, beyondTolerance: why, needsNoChain, ...definition }: Definition): Experiment {
  function partsFor(subject: Pick<Subject, 'nodes' | 'tolerance' | 'promises'>) {
    const { ownChecks = [], ...parts } = of(castOf(subject));
    const progress = [
      recovered({ withinMs: seconds(5), after: ['healed'] }),
      completedOperations({ atLeast: 20, phase: 'harm' }),
    ];
    return {
      ...parts,
      cluster: { nodes: subject.nodes, isFixed: true } as const,
      ...(why && { beyondTolerance: { nodes: subject.nodes, why } }),
      checks: [...registerSafety(), accusesNoHonestNode(), ...ownChecks, ...progress],
    };
  }
  return experiment({
    ...definition,
    ...partsFor({ nodes: 4, tolerance: 1 }),
    about: 'quorum',
    workload: register({ keys: 3, ratePerSecond: 20, timeoutMs: seconds(5) }),
    recovery: { withinMs: seconds(20) },

    fittedTo({ name, toleratesByzantine, hasChain, nodes, tolerance, promises }) {
      if (!toleratesByzantine)
        return { notPromised: `Target "${name}" tolerates only crashes.`, missingKey: 'byzantine: true' };
      if (tolerance === 0 || nodes < tolerance + 2)
        return {
          notPromised: `It needs a Byzantine node and two honest ones, and target "${name}" tolerates ${tolerance} of ${nodes}.`,
        };
      if (!hasChain && !needsNoChain)
        return { notPromised: `It compares chains, and target "${name}" shows none.`, missingKey: 'chain' };
      return partsFor({ nodes, tolerance, promises });
    },
  });
}

/**
 * Twins that equivocate, and then have to prove themselves. In the first division all honest nodes hear each other, so contradictory votes
 * meet. In the second a quorum needs the originals, and in the third the twins.
 */
export function equivocating({ byzantine, few, rest, stepMs }: Cast) {
  const divisions = [
    { peers: few, apart: false, forMs: 2 * stepMs },
    { peers: few, apart: true, forMs: stepMs },
    { peers: rest, apart: true, forMs: 2 * stepMs },
  ];
  return { fault: twin({ nodes: byzantine, divisions }), lastsMs: 4.5 * stepMs };
}
