import type { Json } from '@qflow/checkers';
import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import type { DirectedLink } from '../cluster/controls.ts';
import type { Extension } from '../cluster/extension.ts';
import type { Capability } from '../cluster/harms/table.ts';
import type { Healing } from '../cluster/healing.ts';
import type { NodeSelection } from '../cluster/selection.ts';

/** A fault as data: journalled, replayed, shrunk, exported. The catalogue makes the fault of it again. */
export type FaultData = { readonly kind: string } & Readonly<Record<string, Json>>;

/** One kind of harm with its options. Works through the cluster's controls alone. */
export interface Fault {
  readonly name: string;
  readonly data: FaultData;
  readonly needs: readonly Capability[];
  /** Takes its place where the target does not offer its needs. */
  readonly fallback?: Fault;
  /** Implements its needs for a target that has no extension of its own. */
  readonly extension?: Extension;
  /** Generated scenarios respect these, so that a sound system can survive the fault and the fault can be verified. */
  readonly traits?: readonly ('loses-data' | 'changes-membership' | 'needs-lossless-links' | 'suspends-liveness')[];
  /** It cannot destroy stored data. Production runs inject no other fault. */
  readonly safe?: boolean;
  /** Whom it harms; resolved by the injector, and shown to the gate, before anything is done. */
  readonly nodes: NodeSelection;
  /**
   * It makes its victims Byzantine, so they count as faulty beside its `cuts`. Signed statements outlast their fault, which then makes a
   * node Byzantine `for-good`.
   */
  readonly byzantine?: 'while-it-lasts' | 'for-good';
  /** It reaches every node of its victims' service in turn. The victims stand for the nodes that are down at once. */
  readonly rolls?: true;
  /** Its injection starts the victims again, so the time of its removal is not that of a restart. */
  readonly restartsItself?: true;
  /** It acts on the disk of a node or outside it, so it can come while another fault keeps the node down. */
  readonly needsNoProcess?: boolean;
  /** Added to the time that `inject` and `prove` may each take. */
  readonly timeoutMs?: number;
  /** Its command lines, for a dry run. They may hold secrets, and are in no result. */
  readonly commands?: { readonly inject: string; readonly verify: string; readonly undo: string };

  /** How reports tell of it: `{ nodes: 'killed' }` or `{ cluster: 'network cut' }`. Absent: they quote `describe()`. */
  readonly wording?: { readonly nodes: string } | { readonly cluster: string };

  describe(): string;

  /** The same fault as hard as `intensity` (0 to 1) says. Absent where a fault is either done or not. */
  atIntensity?(intensity: number): Fault;

  /** Runs once before the first fault of the timeline, when no victim is chosen yet. */
  beforeTimeline?(cluster: Cluster): Promise<void>;

  /**
   * Registers each undo before its harm. One that fails half-way is still healed whole.
   * Resolves with what it captured of the state before the harm, which the proof may compare with.
   */
  inject(cluster: Cluster, victims: readonly ClusterNode[], healing: Healing): Promise<Json>;

  /** The directed links that it is on, whatever gets through them. Absent: it is on none. @throws RangeError as `cuts` */
  links?(cluster: Pick<Cluster, 'nodes' | 'tolerance'>, victims: readonly ClusterNode[]): readonly DirectedLink[];

  /**
   * The directed links on which nothing gets through while it lasts. A fault that tells harms links, and those who are
   * thereby cut from every quorum; its victims are not harmed as such.
   * @throws RangeError when its links are none that these nodes have
   */
  cuts?(cluster: Pick<Cluster, 'nodes' | 'tolerance'>, victims: readonly ClusterNode[]): readonly DirectedLink[];

  /** Looks for the effect by another channel than the one that did the harm. */
  prove(cluster: Cluster, victims: readonly ClusterNode[], captured: Json): Promise<Proof>;

  /** Whether the effect is still there. The run asks once a second after the proof, and a fault that has ended gives no pass. */
  isInForce?(cluster: Cluster, captured: Json): Promise<boolean>;

  /** Looks, the same way, that nothing of the harm is left. Absent: it is when the kernel sees every victim running. */
  proveHealed?(cluster: Cluster, victims: readonly ClusterNode[], captured: Json): Promise<Proof>;
}

export type Proof =
  { readonly proved: true; readonly evidence: Json } | { readonly proved: false; readonly reason: string };
