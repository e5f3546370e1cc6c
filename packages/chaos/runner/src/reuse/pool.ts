import { rmSync } from 'node:fs';
import { rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type Deployments,
  type Experiment,
  type ExperimentPlace,
  FIRST_START,
  type Lease,
  messageOf,
  needsOf,
  type ResidueFinding,
} from '@qflow/core';
import { applicationOf } from '@qflow/systems';
import type { RunRequest } from '../request/request.ts';
import type { RunDirectory } from '../results/run-directory.ts';
import { KeptDeployment, type Use } from './kept-deployment.ts';

const FOLDER = 'deployments';

/** The deployments of a run that wait for their next experiment. Without `reuse` that is the trial's alone. */
export class Pool implements Deployments {
  readonly #request: RunRequest;
  readonly #directory: RunDirectory;
  readonly #maskLogs: (deployment: string) => Promise<void>;
  readonly #idle: KeptDeployment[] = [];
  readonly #leftovers: ResidueFinding[] = [];
  #opened = 0;

  constructor(request: RunRequest, directory: RunDirectory, maskLogs: (deployment: string) => Promise<void>) {
    this.#request = request;
    this.#directory = directory;
    this.#maskLogs = maskLogs;
  }

  /** A deployment that is not started yet. Undefined where this experiment needs one of its own. */
  open(experiment: Experiment): KeptDeployment | undefined {
    if (!mayShare(experiment, this.#request)) return undefined;
    const folder = this.#directory.experiment(`${FOLDER}/kept-${++this.#opened}`);
    try {
      return new KeptDeployment(this.#request.environment, folder);
    } catch {
      rmSync(folder, { recursive: true, force: true });
      return undefined;
    }
  }

  keep(deployment: KeptDeployment): void {
    this.#idle.push(deployment);
  }

  async lease(experiment: Experiment, room: ExperimentPlace, needsFresh: boolean): Promise<Lease | undefined> {
    const request = this.#request;
    // The tests of a project may expect empty stores.
    const isUnused = (served: readonly string[]) =>
      served.length === 0 && applicationOf(request.target)?.application.operations.length === 0;
    const used = await this.#take(
      ({ isSound, use, served }) =>
        !needsFresh &&
        isSound &&
        (!experiment.cases?.rewinds || isUnused(served)) &&
        areAlike(use, useBy(experiment), request) &&
        mayShare(experiment, request),
    );
    const mayKeep = isKeptAfter(experiment, request);
    const deployment = used ?? (mayKeep ? this.open(experiment) : undefined);
    if (deployment === undefined) return undefined;
    let entered: ExperimentPlace;
    try {
      entered = deployment.enter(room);
    } catch {
      await this.#discard(deployment);
      return undefined;
    }
    let mayStillRun = false;
    return {
      room: entered,
      after: used === undefined ? null : [...used.served],
      environment: {
        ...request.environment,
        async deploy(wanted) {
          const cluster = await deployment.deploy(wanted).catch((thrown) => {
            mayStillRun = thrown instanceof AggregateError;
            throw thrown;
          });
          // The verdict comes after `stop`, and decides whether the cluster goes on.
          return { ...cluster, stop: async () => (mayKeep ? cluster.flush?.() : deployment.stop()) };
        },
      },
      end: async ({ verdict, accepted = [], residue }) => {
        deployment.served.push(experiment.name);
        const isKept = mayKeep && verdict === 'pass' && accepted.length + residue.length === 0 && deployment.isSound;
        const left = isKept ? [] : await stopped(deployment);
        // A full disk costs the logs, not the verdict.
        await deployment.leave(room).catch(() => undefined);
        if (isKept) this.keep(deployment);
        else await this.#putAway(deployment, mayStillRun || left.length + residue.length > 0, room);
        return left;
      },
    };
  }

  /** Ends the deployments that wait. */
  async drain(): Promise<void> {
    await Promise.all(this.#idle.splice(0).map((one) => this.#discard(one)));
  }

  /** Drains the pool. Resolves with the leftovers that no result names. */
  async close(): Promise<readonly ResidueFinding[]> {
    await this.drain();
    if (this.#opened > 0) await rmdir(join(this.#directory.path, FOLDER)).catch(() => undefined);
    return this.#leftovers.splice(0);
  }

  /** Where none fits, one is ended, since the next deployment may need its port. */
  async #take(fits: (deployment: KeptDeployment) => boolean): Promise<KeptDeployment | undefined> {
    const place = this.#idle.findIndex(fits);
    const [taken] = this.#idle.splice(Math.max(0, place), 1);
    if (place >= 0 || taken === undefined) return taken;
    await this.#discard(taken);
    return undefined;
  }

  async #discard(deployment: KeptDeployment): Promise<void> {
    const left = await stopped(deployment);
    this.#leftovers.push(...left);
    await this.#putAway(deployment, left.length > 0);
  }

  /** `recover` needs the folder of a deployment that has left something. */
  async #putAway(deployment: KeptDeployment, hasLeftovers: boolean, room?: ExperimentPlace): Promise<void> {
    try {
      if (!hasLeftovers) return deployment.remove(room);
    } catch {
      // The folder stays, like one with leftovers.
    }
    await this.#maskLogs(deployment.directory);
  }
}

const stopped = (deployment: KeptDeployment): Promise<readonly ResidueFinding[]> =>
  deployment.stop().then(
    () => [],
    (thrown) => [
      {
        kind: 'framework',
        what: `ending the cluster failed: ${messageOf(thrown)}`,
        remedy: 'run "qflow-chaos recover"',
      },
    ],
  );

type Shared = Pick<RunRequest, 'target' | 'environment' | 'settings'>;

/**
 * The items of an application have keys of their own, while the checks of a store expect it to begin empty. Faults on processes and
 * links need no prepared deployment, and their removal is verified.
 */
export function mayShare({ isOfApplication, timeline }: Experiment, { target, environment }: Shared): boolean {
  return (
    applicationOf(target)?.application.hosting.deployments !== undefined &&
    ['processes', 'namespaces', 'docker'].includes(environment.name) &&
    isOfApplication === true &&
    timeline.every(
      ({ fault: { needs, commands, extension = target.extension } }) =>
        (commands ?? extension) === undefined && needs.every((need) => /^(processes|links)\./.test(need)),
    )
  );
}

export const useBy = (experiment: Experiment): Use => ({
  needs: needsOf(experiment),
  tapsCalls: experiment.cases !== undefined,
});

/** Whether both uses get the same deployment. */
export function areAlike(one: Use, other: Use, { target }: Pick<Shared, 'target'>): boolean {
  const { hasProxies } = applicationOf(target)?.application.hosting.deployments ?? {};
  return (one.tapsCalls === true) === (other.tapsCalls === true) && hasProxies?.(one) === hasProxies?.(other);
}

/** The trial's deployment has the tap that the first experiment needs, unless that would change how the system is deployed. */
export function useByTrial(first: Experiment, { target }: Pick<Shared, 'target'>): Use {
  const { hasProxies } = applicationOf(target)?.application.hosting.deployments ?? {};
  return first.cases !== undefined && hasProxies === undefined ? { tapsCalls: true } : {};
}

/** Whether the deployment serves the next experiment, if this one passes. */
export const isKeptAfter = (experiment: Experiment, request: Shared): boolean =>
  applicationOf(request.target)?.application.hosting.deployments?.areReused === true &&
  request.settings.autoRecovery &&
  !experiment.cases?.rewinds &&
  experiment.cases?.needs.includes(FIRST_START) !== true &&
  mayShare(experiment, request);
