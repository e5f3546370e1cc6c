// Members that 0.1.0 had on `Cluster` and `DiskControl`. Environments still set them, from the controls of Qflow's extension.
import type { Json } from '@qflow/checkers';

interface Node {
  readonly name: string;
  readonly index: number;
}

type Counts = ReadonlyMap<string, number>;

interface Runaways {
  readonly owner: string;
  readonly flows: readonly {
    readonly definition: Json & { readonly id: string };
    readonly ends: 'fuel' | 'memory' | 'stack' | 'output' | 'error' | 'deadline';
    readonly limits: { readonly fuel: number; readonly memoryBytes: number };
  }[];
  readonly ratePerSecond: number;
  readonly nodes: readonly Node[];
}

export interface ReleasedClusterControls {
  /** @deprecated Use `controls.seats`. */
  readonly seats?: { replace(node: Node): Promise<void>; readmit?(asked: Node): Promise<void> };
  /** @deprecated Use `controls.steps`. */
  readonly steps?: {
    newOwner(): string;
    runAway(runaways: Runaways): Promise<void>;
    abort(owner: string): Promise<void>;
    seen(owner: string): {
      readonly begun: ReadonlySet<string>;
      readonly underWay: number;
      readonly mostAtOnce: Counts;
    };
  };
  /** @deprecated Use `controls.witnesses`. */
  readonly witnesses?: { refusals(node: Node): Counts; givenUp(node: Node): Counts; strangers(node: Node): number };
}

export interface ReleasedDiskControls {
  /** @deprecated Use `files`, with the folder `blocks`. */
  readonly blocks?: {
    damage(node: Node): Promise<void>;
    digests(node: Node): Promise<Readonly<Record<string, string>>>;
  };
}
