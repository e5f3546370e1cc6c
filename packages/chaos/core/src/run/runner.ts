import { serviceNamedBy } from '../cluster/selection.ts';
import { clusterNodesOf, reachedBy } from '../cluster/services.ts';
import { toleranceOf } from '../cluster/tolerance.ts';
import type { Experiment } from '../experiment/experiment.ts';
import { fit } from '../experiment/fits.ts';
import { Obstacle } from '../experiment/obstacle.ts';
import type { Offer } from '../experiment/offer.ts';
import { scheduleOf } from '../experiment/schedule.ts';
import { worstByService } from '../experiment/worst-by-service.ts';
import { forbidden } from '../safety/admission.ts';
import { conditionsOf } from '../safety/conditions.ts';
import { admitByService, BlastRadiusExceeded } from '../safety/gate.ts';
import { takesTheLast } from '../safety/host-guard.ts';
import { forProduction } from '../safety/production.ts';
import { protectedNodesOf, unknownProtected } from '../safety/protected-nodes.ts';
import { defaultSafetyRules } from '../safety/rules.ts';
import type { ChaosTestConfig } from '../settings/settings.ts';
import type { ExperimentRequest } from './phases/deploy.ts';
import type { ExperimentPlace } from './place.ts';
import { runExperiment } from './run-experiment.ts';
import { type ExperimentOutcome, identity, unharmed } from './verdict/experiment-outcome.ts';

export interface RunnerOptions extends Omit<ExperimentRequest, 'experiment' | 'place'> {
  /** What the other environments offer, to say where an experiment would run that does not run here. */
  readonly elsewhere?: readonly Offer[];
}

/** Runs one experiment through its phases: deploy, steady state, baseline, harm, heal, recovery, judgement. */
export class ChaosTestRunner {
  readonly #options: RunnerOptions;

  constructor(options: RunnerOptions) {
    const { rules, target } = options;
    this.#options =
      rules === undefined
        ? options
        : { ...options, rules: { ...rules, protectedNodes: protectedNodesOf(rules.protectedNodes, target) } };
  }

  /** Why the experiment cannot be run with these settings, or null. Nothing is started to find out. */
  async unrunnable(written: Experiment): Promise<string | null> {
    return (await this.obstacle(written))?.reason ?? null;
  }

  /** The same as data. */
  async obstacle(written: Experiment): Promise<Obstacle | null> {
    const { environment, target, rules = defaultSafetyRules } = this.#options;
    const experiment =
      Obstacle.of('rules', unknownProtected(rules.protectedNodes, target)) ?? fitToRun(written, this.#options);
    if (experiment instanceof Obstacle) return experiment;
    return (
      Obstacle.of('environment', await environment.unfit(target)) ??
      Obstacle.of('rules', this.#unprobed(experiment) ?? this.#harmsProtected(experiment)) ??
      this.#beyondRadius(experiment) ??
      Obstacle.of('environment', await takesTheLast(experiment, environment)) ??
      Obstacle.of('rules', await forbidden(rules, target, experiment.cluster.nodes))
    );
  }

  /** Runs it. Never throws: what goes wrong is in the verdict. */
  run(experiment: Experiment, place: ExperimentPlace): Promise<ExperimentOutcome> {
    const { elsewhere, ...options } = this.#options;
    const found = fittedToRun(experiment, this.#options);
    if (typeof found === 'string' && options.production !== undefined)
      return Promise.resolve(this.notRun(experiment, 'not-runnable', found));
    return runExperiment({ ...options, experiment: typeof found === 'string' ? experiment : found, place });
  }

  /** The outcome of an experiment that is not run. */
  notRun(
    experiment: Experiment,
    verdict: 'not-runnable' | 'aborted' | 'inconclusive',
    reason: string,
  ): ExperimentOutcome {
    const { seed, settings } = this.#options;
    return unharmed({ ...identity({ experiment, seed }), verdict, reason }, settings);
  }

  /** A condition that nobody could judge would stop the run as soon as harm is on. */
  #unprobed(experiment: Experiment): string | null {
    const { rules = defaultSafetyRules, probes = {}, settings } = this.#options;
    const missing = conditionsOf(experiment, rules).find(
      (condition) => condition.stop === 'probe' && !Object.hasOwn(probes, condition.probe),
    );
    if (missing?.stop !== 'probe' || !settings.safetyChecks) return null;
    return `It is to be stopped by the probe "${missing.probe}", and there is none of that name.`;
  }

  #harmsProtected({ timeline, cases }: Experiment): string | null {
    const { protectedNodes } = this.#options.rules ?? defaultSafetyRules;
    const { services = [] } = this.#options.target;
    if (cases !== undefined && protectedNodes.length > 0)
      return `Its cases may affect every node, and the rules protect ${protectedNodes.join(', ')}.`;
    for (const { fault } of timeline) {
      const named = typeof fault.nodes === 'object' && 'names' in fault.nodes ? fault.nodes.names : [];
      const names = fault.rolls === true ? reachedBy(fault.nodes, services).flatMap(({ nodes }) => nodes) : named;
      const isByRole = fault.nodes === 'leader' || (typeof fault.nodes === 'object' && 'role' in fault.nodes);
      const service = services.find(({ name }) => (serviceNamedBy(fault.nodes) ?? name) === name);
      const isServiceSpared = isByRole && service?.nodes.every((name) => protectedNodes.includes(name));
      const spared = isServiceSpared ? service?.name : names.find((name) => protectedNodes.includes(name));
      if (spared !== undefined) return `Fault "${fault.name}" affects ${spared}, which the rules protect.`;
    }
    return null;
  }

  #beyondRadius(experiment: Experiment): Obstacle | null {
    const { target, settings, rules = defaultSafetyRules } = this.#options;
    const { nodes } = experiment.cluster;
    const tolerance = toleranceOf(target, nodes);
    if (tolerance === null) {
      return new Obstacle(
        'target',
        `Target "${target.name}" does not say how many of ${nodes} faulty nodes it survives, so no blast radius can be kept.`,
      );
    }
    // Whichever repetitions the seed will choose: the most that the timeline could do.
    const topology = { nodes: clusterNodesOf(target, nodes), tolerance, services: target.services };
    const counts = worstByService(scheduleOf(experiment, worstCase(settings), certain), topology);
    const worst = Math.max(experiment.cases?.victims ?? 0, ...counts.map(({ victims }) => victims));
    const spared = rules.protectedNodes.filter((name) => topology.nodes.some((node) => node.name === name));
    if (spared.length > 0 && worst > nodes - spared.length) {
      return new Obstacle(
        'rules',
        `It affects ${worst} of ${nodes} nodes at once, and the rules protect ${spared.join(', ')}.`,
      );
    }
    try {
      admitByService({ experiment, ceiling: settings.blastRadius }, counts, worst);
      return null;
    } catch (thrown) {
      if (thrown instanceof BlastRadiusExceeded) return new Obstacle('blast-radius', thrown.message);
      throw thrown;
    }
  }
}

/** The experiment as this run would have it, with the limits of production, or the reason why it does not fit. */
export function fittedToRun(written: Experiment, run: Omit<RunnerOptions, 'runId'>): Experiment | string {
  const found = fitToRun(written, run);
  return found instanceof Obstacle ? found.reason : found;
}

function fitToRun(written: Experiment, run: Omit<RunnerOptions, 'runId'>): Experiment | Obstacle {
  const found = fit(written, run);
  if (found instanceof Obstacle || run.production === undefined) return found;
  const guarded = forProduction(found, run, run.production);
  return typeof guarded === 'string' ? new Obstacle('rules', guarded) : guarded;
}

const worstCase = (settings: ChaosTestConfig): ChaosTestConfig =>
  settings.failureRate === 0 ? settings : { ...settings, failureRate: 1 };

/** Draws that use every opportunity. */
const certain = { unit: () => 0 };
