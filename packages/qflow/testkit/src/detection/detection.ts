import type { Experiment, ExperimentResult } from '@qflow/core';
import type { SimulationOptions } from '@qflow/environments';
import type { QflowOptions } from '@qflow/targets';

/** Which broken node an experiment has to catch, and what counts as catching it. */
export interface Detection {
  /** Name in the catalogue of experiments. */
  readonly experiment: string;
  /** Name in the catalogue of broken nodes. Every node of the cluster runs it. */
  readonly brokenNode: string;
  /** The checks that see what is broken. A failure of any other check catches nothing: it may have other causes. */
  readonly by: readonly string[];
  /** Of all seeds, the share in which it has to be caught: well below what was measured, since the engine may change. */
  readonly leastShare: number;
  /** Where it is measured: on both unless said otherwise. */
  readonly where?: readonly ('simulation' | 'processes')[];
  /** Clients take answers without their proof: this node answers before there is any. */
  readonly trustsNodes?: boolean;
  /** Settings of the nodes, sound and broken, other than the ones that they ship with. */
  readonly timing?: NonNullable<QflowOptions['timing']>;
  /** Links of the simulated world other than healthy ones; processes have those of the machine. */
  readonly links?: NonNullable<SimulationOptions['link']>;
  /** What the transport of the simulated world takes to notice things, other than usual. */
  readonly transport?: NonNullable<SimulationOptions['transport']>;
}

/** Those that are measured there. */
export const measuredIn = (place: 'simulation' | 'processes', detections: readonly Detection[]): readonly Detection[] =>
  detections.filter(({ where = ['simulation', 'processes'] }) => where.includes(place));

/** The failed checks that show what is broken; none when the experiment passed, or failed for anything else. */
export function caughtBy(
  { by }: Pick<Detection, 'by'>,
  { verdict, checks }: Pick<ExperimentResult, 'verdict' | 'checks'>,
): readonly string[] {
  return verdict === 'fail'
    ? checks.filter((check) => check.verdict === 'fail' && by.includes(check.name)).map(({ name }) => name)
    : [];
}

/** The experiment, of which these checks alone may end a run early: a failure of another one catches nothing. */
export const endedBy = ({ by }: Pick<Detection, 'by'>, experiment: Experiment): Experiment => ({
  ...experiment,
  checks: experiment.checks.map((check) => {
    const { isFinalOnceFailed, ...rest } = check;
    return by.includes(check.name) ? check : rest;
  }),
});
