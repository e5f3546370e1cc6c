import { type NodeSelection, serviceNamedBy } from '../cluster/selection.ts';
import { type Service, servicesOf, type Topology } from '../cluster/services.ts';
import { greatestHarm, type Schedule } from './schedule.ts';

export interface ServiceVictims {
  readonly service: Service;
  readonly victims: number;
}

/**
 * For each service, the most nodes that a schedule has under fault at once. Where a target lists services, cut links and selections
 * that follow an earlier fault are left to the gate, which counts them when they are injected.
 */
export function worstByService(schedule: Schedule, topology: Topology): readonly ServiceVictims[] {
  return servicesOf(topology).map((service, place) => {
    const own = topology.services === undefined ? schedule : narrowed(schedule, service, place === 0);
    return { service, victims: greatestHarm(own, service.tolerance, service.nodes.length) };
  });
}

function narrowed(schedule: Schedule, service: Service, isFirst: boolean): Schedule {
  const opportunities = schedule.opportunities.flatMap((opportunity) => {
    const { entry } = opportunity;
    const nodes = entry.fault.cuts === undefined ? partOf(entry.fault.nodes, service, isFirst) : null;
    return nodes === null ? [] : [{ ...opportunity, entry: { ...entry, fault: { ...entry.fault, nodes } } }];
  });
  return { ...schedule, opportunities };
}

function partOf(selection: NodeSelection, service: Service, isFirst: boolean): NodeSelection | null {
  if (selection === 'all') return selection;
  if (selection === 'leader' || 'role' in selection) {
    const named = serviceNamedBy(selection);
    return named === service.name || (named === undefined && isFirst) ? selection : null;
  }
  return 'names' in selection ? { names: selection.names.filter((name) => service.nodes.includes(name)) } : null;
}
