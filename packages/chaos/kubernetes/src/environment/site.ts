import { createHash } from 'node:crypto';
import type { ReservingRun, Target } from '@qflow/core';
import type { Discovery } from './discover.ts';
import { LONGEST_BACK_OFF_MS } from './pod-control.ts';
import { refusalOf } from './refusals.ts';
import { type Replica, replicasOf } from './replicas.ts';
import { openSession, type Session } from './session.ts';

/** A symbol survives `{ ...target }`, and is never serialised. */
const SITE = Symbol('kubernetes');

export const siteOf = (target: Target): Site | undefined => Reflect.get(target, SITE);

/** The workloads under test: as they were discovered, and live once a run has opened them. */
export class Site {
  readonly discovery: Discovery;
  session: Session | undefined;
  #replicas: readonly Replica[] | undefined;

  constructor(discovery: Discovery) {
    this.discovery = discovery;
  }

  async open(request: ReservingRun): Promise<Session> {
    this.session = await openSession(this.discovery, request);
    return this.session;
  }

  get replicas(): readonly Replica[] {
    this.#replicas ??= replicasOf(this.discovery.workloads, this.discovery.pods);
    return this.session?.replicas ?? this.#replicas;
  }

  /** A target without clients. */
  get target(): Omit<Target, 'name' | 'version' | 'workloads'> {
    const { workloads, options, namespaceLabels } = this.discovery;
    const services = workloads.map(({ service }) => service);
    const nodes = this.replicas.length;
    const images = [...new Set(this.replicas.map(({ status }) => status?.imageID ?? ''))].sort();
    return {
      ...{ [SITE]: this },
      ...(options.namespace === undefined ? { size: nodes } : { attached: { nodes } }),
      ...(images.includes('') ? {} : { digest: createHash('sha256').update(images.join()).digest('hex') }),
      environment: 'kubernetes',
      services,
      restartDelayMs: LONGEST_BACK_OFF_MS,
      tolerance: () => services[0]!.tolerance,
      refuses: (fault) => refusalOf(this.discovery, fault),
      prepare: async () => ({}),
      labels: async (index) => {
        const { pod, workload } = this.replicas[index]!;
        return { ...namespaceLabels, ...(pod ?? workload.controller.spec.template).metadata?.labels };
      },
    };
  }
}
