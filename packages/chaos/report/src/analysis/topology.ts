import {
  type CaseResult,
  type ChaosTestResults,
  type DirectedLink,
  type ExperimentResult,
  type FaultRecord,
  wasInjected,
} from '@qflow/core';
import { detailsOf, worstFirst } from '../details.ts';

type Service = NonNullable<ChaosTestResults['run']['services']>[number];

export interface Tested {
  /** The experiments that injected a fault here, the worst first. */
  readonly experiments: readonly ExperimentResult[];
}

export interface Topology {
  readonly services: readonly (Service & Tested)[];
  readonly calls: readonly (DirectedLink & Tested)[];
}

/**
 * The services of an application and their calls. A link fault counts for its links, and any other for its nodes.
 * A case counts for its link, and for the service that it kills or whose call it fails. A race does neither.
 */
export function topologyOf(result: ChaosTestResults): Topology {
  const { services = [] } = result.run;
  const details = worstFirst(detailsOf(result));
  const testedBy = (hits: (fault: FaultRecord) => boolean, aims: (one: CaseResult) => boolean): Tested => ({
    experiments: details.filter(
      ({ faults, cases = [] }) =>
        cases.some((one) => wasInjected(one) && aims(one)) ||
        faults.some((fault) => fault.injectedAtMs !== null && !fault.isAuxiliary && hits(fault)),
    ),
  });
  return {
    services: services.map((service) => ({
      ...service,
      ...testedBy(
        ({ nodes, links }) => links === undefined && nodes.some((node) => service.nodes.includes(node)),
        (one) => victimOf(one) === service.name,
      ),
    })),
    calls: services.flatMap((caller) =>
      services
        .filter((callee) => callee !== caller && caller.calls.includes(callee.name))
        .map((callee) => ({
          from: caller.name,
          to: callee.name,
          ...testedBy(
            ({ links = [] }) => links.some((link) => joins(link, caller, callee) || joins(link, callee, caller)),
            ({ link }) => link?.from === caller.name && link.to === callee.name,
          ),
        })),
    ),
  };
}

/** A series of faults has their number in front, as in `21 cuts`. */
const faultOfCallee = /^(\d+ )?(error|cut|lost|slow|outage|refused)s?$/;

function victimOf({ fault, link }: CaseResult): string | undefined {
  if (fault === 'killed' || fault === 'killed before') return link?.from;
  return faultOfCallee.test(fault) ? link?.to : undefined;
}

const joins = ({ from, to }: DirectedLink, one: Service, other: Service): boolean =>
  one.nodes.includes(from) && other.nodes.includes(to);
