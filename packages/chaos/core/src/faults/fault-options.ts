import * as z from 'zod';
import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import type { LastingHarm } from '../cluster/harms/harm.ts';
import type { Healing } from '../cluster/healing.ts';
import { type NodeSelection, nodeSelectionSchema } from '../cluster/selection.ts';
import type { Undo } from '../cluster/undo.ts';

/** Whom a fault hits; the only option that most have. */
export interface FaultOptions {
  readonly nodes: NodeSelection;
}

/** The shape of a fault of this kind as data, with its further fields. */
export const faultDataSchema = <Kind extends string, Fields extends z.ZodRawShape>(kind: Kind, fields: Fields) =>
  z.strictObject({ kind: z.literal(kind), nodes: nodeSelectionSchema, ...fields });

/** The options of a fault, from the schema of its data. */
export type OptionsOf<Schema extends z.ZodType> = FaultOptions & Readonly<Omit<z.input<Schema>, 'kind' | 'nodes'>>;

/** A control that the fault said it needs. @throws Error when the cluster has not got it all the same */
export function control<Name extends 'processes' | 'disks' | 'volumes' | 'harms' | 'links' | 'clones' | 'backups'>(
  cluster: Cluster,
  name: Name,
): NonNullable<Cluster[Name]> {
  const found = cluster[name];
  if (found === undefined) throw new Error(`this cluster has no control of ${name}`);
  return found;
}

/** Harms each of these nodes so, once it is written down how that is lifted. @param levelOf how hard, drawn or not */
export async function harmEach<Level>(
  cluster: Cluster,
  victims: readonly ClusterNode[],
  healing: Pick<Healing, 'register'>,
  harm: LastingHarm<string, Level>,
  levelOf: (node: ClusterNode) => Level,
): Promise<void> {
  const harms = control(cluster, 'harms');
  const resumes = (harm.stops === true ? victims : []).map((node): Undo => {
    return { undo: 'processes.resume', process: control(cluster, 'processes').identityOf(node) };
  });
  // Together, so that the disk is waited for once. Undone last in, first out: whoever stands still goes on when that is lifted.
  const undos = [...resumes, ...victims.map((node) => harms.undoOf(harm, node))];
  await Promise.all(undos.map((undo) => healing.register(undo)));
  await Promise.all(victims.map((node) => harms.apply(harm, node, levelOf(node))));
}

/** The first of these nodes on which the harm is there still, in words; null when it is on none. */
export async function leftOn(
  cluster: Cluster,
  victims: readonly ClusterNode[],
  harm: LastingHarm,
): Promise<string | null> {
  const on = await control(cluster, 'harms').on(harm);
  const found = victims.find(({ name }) => on.includes(name));
  return found === undefined ? null : `${harm.left(found.name)} still`;
}
