import type { Json } from '@qflow/checkers';
import type { HarmControl, ProcessIdentity } from './controls.ts';
import type { Harm, LastingHarm } from './harms/harm.ts';
import { type Capability, harmNamed, harms } from './harms/table.ts';
import type { ClusterNode } from './node.ts';
import type { HistoryRecorder } from './recorder.ts';
import type { ResidueFinding } from './residue.ts';
import type { Lift, Lifted } from './undo.ts';

/** How an environment does one harm, and undoes it. */
export interface Means {
  /** Resolves once the node is harmed so, with what else its record is to say, if anything. Absent for what another control does. */
  apply?(node: ClusterNode, level: never): Promise<Readonly<Record<string, Json>> | undefined>;
  /**
   * Resolves once it is gone from what it was on; does nothing where it is not there.
   * @param begins to be called right before it may be gone, for the record, with what else that is to say
   * @param lifted to be called where the harm is gone before all is as it was
   */
  lift(on: string, begins: (more?: Readonly<Record<string, Json>>) => void, lifted: Lifted): Promise<void>;
  /** Names of those that it is on now. Absent where nothing is to be seen of it. */
  on?(): Promise<readonly string[]>;
  /** See `HarmControl.escapes`. Absent where it reaches every process of a node, also a new one. */
  escapes?(node: ClusterNode): boolean;
  /** What whoever lifts it without the framework has to know. */
  traces?(node: ClusterNode): Pick<Lift, 'process' | 'file' | 'descriptors' | 'dataBytes'>;
  account?(node: ClusterNode): Promise<Json>;
  /** What a person does about one that is left. */
  remedy?(on: string): string;
}

export type MeansTable = Readonly<Partial<Record<Capability, Means>>>;

/** The harm of one cluster, by the table. */
export interface Harming extends HarmControl {
  /** Calls `lifted` where the process that was harmed is gone, and the harm with it. Idempotent. */
  lift(undo: Lift, lifted?: Lifted): Promise<void>;
  residue(): Promise<readonly ResidueFinding[]>;
}

interface Parts {
  readonly means: MeansTable;
  /** Capabilities beyond the table. */
  readonly added?: readonly Harm[] | undefined;
  identityOf(node: ClusterNode): ProcessIdentity;
  /** Whether exactly this process is there still. */
  lives(process: ProcessIdentity): boolean;
  readonly history: Pick<HistoryRecorder, 'faultEvent'>;
}

export function harming({ means, added = [], identityOf, lives, history }: Parts): Harming {
  const meansFor = (name: string): Means => {
    const found = means[name];
    if (found === undefined) throw new Error(`${name} is nothing that can be done to this cluster, or be undone`);
    return found;
  };
  const onNow = async ({ name }: Pick<Harm, 'name'>): Promise<readonly string[]> => (await means[name]?.on?.()) ?? [];

  return {
    async apply(harm, node, level) {
      const { name, level: schema, startsWithLife = false } = { ...harmNamed(harm.name, added), ...harm };
      if (!startsWithLife && !lives(identityOf(node))) {
        throw new Error(`${node.name} does not run, so ${name} cannot be done to it`);
      }
      const more = await meansFor(name).apply?.(node, schema.parse(level) as never);
      history.faultEvent({
        f: name,
        value: { node: node.name, ...(level as Record<string, Json>), ...more },
        phase: 'invoked',
      });
    },

    undoOf: ({ name }, node) => ({
      undo: 'lift',
      harm: name,
      on: node.name,
      process: identityOf(node),
      ...meansFor(name).traces?.(node),
    }),

    on: onNow,
    escapes: ({ name }, node) => means[name]?.escapes?.(node) ?? false,
    account: async ({ name }, node) => (await meansFor(name).account?.(node)) ?? null,

    async lift({ harm: name = 'fault without a name', on, process }, lifted = () => undefined) {
      if (process !== undefined && !lives(process)) {
        lifted('before');
        return;
      }
      const ends = (harmNamed(name, added) as LastingHarm | undefined)?.ends;
      const begins = (more?: Readonly<Record<string, Json>>): void => {
        if (ends !== undefined) history.faultEvent({ f: ends, value: { node: on, ...more }, phase: 'invoked' });
      };
      await meansFor(name).lift(on, begins, lifted);
    },

    async residue() {
      const found = await Promise.all(
        [...harms, ...added].map(async (harm): Promise<readonly ResidueFinding[]> => {
          const remedy = (on: string) => means[harm.name]?.remedy?.(on) ?? 'end this program, and it ends too';
          return (await onNow(harm)).map((on) => ({
            kind: harm.name,
            what: harm.left?.(on) ?? on,
            remedy: remedy(on),
          }));
        }),
      );
      return found.flat();
    },
  };
}
