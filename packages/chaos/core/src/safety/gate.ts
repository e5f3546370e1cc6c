import type { Experiment } from '../experiment/experiment.ts';
import { allowedNodes } from '../experiment/radius.ts';
import type { ServiceVictims } from '../experiment/worst-by-service.ts';

/** More nodes would be harmed at once than is allowed. */
export class BlastRadiusExceeded extends Error {
  override readonly name = 'BlastRadiusExceeded';
}

export interface Radius {
  readonly nodes: number;
  readonly tolerance: number;
  readonly experiment: Pick<Experiment, 'name' | 'blastRadius' | 'beyondTolerance'>;
  /** The user's ceiling on the share of nodes; absent: the experiment's own. */
  readonly ceiling?: number | undefined;
}

/** How many nodes may be harmed at once: what the experiment asks for, never past the tolerance undeclared, never past the ceiling. */
export function limitOf({ nodes, tolerance, experiment, ceiling }: Radius): number {
  const survivable = experiment.beyondTolerance?.nodes ?? tolerance;
  const own = experiment.blastRadius === undefined ? survivable : allowedNodes(experiment.blastRadius, nodes);
  const limit = Math.min(own, survivable, nodes);
  return ceiling === undefined ? limit : Math.min(limit, allowedNodes(ceiling, nodes));
}

/** What an experiment allows while something else is harmed. */
export function besideOthers({ beyondTolerance, ...experiment }: Radius['experiment']): Radius['experiment'] {
  return beyondTolerance === undefined || beyondTolerance.isAlone === true
    ? experiment
    : { ...experiment, beyondTolerance };
}

/** Refuses harm to so many nodes at once. A number that is no number is refused too. @throws BlastRadiusExceeded */
export function admit(radius: Radius, harmed: number, service?: string): void {
  const limit = limitOf(radius);
  if (harmed <= limit) return;

  const { nodes, experiment, ceiling } = radius;
  const what = `"${experiment.name}" affects ${harmed} of ${nodes} nodes${service === undefined ? '' : ` of ${service}`} at once`;
  if (ceiling !== undefined && allowedNodes(ceiling, nodes) <= limit) {
    throw new BlastRadiusExceeded(
      `${what}, and a blast radius of ${ceiling} allows ${limit}. Give it --blast-radius ${shareFor(harmed, nodes)} or more.`,
    );
  }
  throw new BlastRadiusExceeded(
    `${what}, and allowed are ${limit}. What goes further must say so in beyondTolerance: { nodes: ${harmed}, why }.`,
  );
}

/**
 * Holds each service to its own tolerance, and the whole cluster to the blast radius.
 * @param total the victims of all services at one time
 * @throws BlastRadiusExceeded
 */
export function admitByService(
  radius: Pick<Radius, 'experiment' | 'ceiling'>,
  counts: readonly ServiceVictims[],
  total: number,
): void {
  const { blastRadius, beyondTolerance, name } = radius.experiment;
  const nodes = counts.reduce((sum, { service }) => sum + service.nodes.length, 0);
  for (const { service, victims } of counts) {
    const { budget } = service;
    if (budget === undefined || victims <= budget.nodes) continue;
    const message = `"${name}" disrupts ${victims} of the nodes of ${service.name} at once, and ${budget.name} allows ${budget.nodes}.`;
    throw new BlastRadiusExceeded(message);
  }
  if (counts.length === 1) {
    admit({ ...radius, nodes, tolerance: counts[0]!.service.tolerance }, total);
    return;
  }
  for (const { service, victims } of counts) {
    const tolerance = Math.max(service.tolerance, beyondTolerance?.nodes ?? 0);
    admit({ experiment: { name }, nodes: service.nodes.length, tolerance }, victims, service.name);
  }
  admit({ ...radius, experiment: { name, blastRadius: blastRadius ?? 1 }, nodes, tolerance: nodes }, total);
}

/** The smallest share with two decimals that allows so many nodes. */
export const shareFor = (harmed: number, nodes: number): number => Math.ceil((harmed / nodes) * 100 - 1e-9) / 100;
