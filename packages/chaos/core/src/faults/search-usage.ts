import type { Random } from '@qflow/ports';
import type { FaultData } from './fault.ts';

/** How a search on a real system may use one kind of fault. */
export interface SearchUsage {
  /** `calls` are the links to a dependency, `http` those to one that speaks HTTP. */
  readonly on: 'node' | 'disk' | 'links' | 'calls' | 'http';
  /** Default: no options. */
  readonly variants?: readonly Omit<FaultData, 'kind'>[];
  /** It can be verified while no client sends anything. */
  readonly quiet?: true;
  /** It takes no node away, so another fault may come meanwhile. */
  readonly degrades?: true;
  /** It may hit all nodes at once, where the experiment allows an outage. */
  readonly outage?: true;
  /** A sound system may exit or lose data under it, so only `--faults` brings it in. */
  readonly onlyIfNamed?: true;
  /** It makes nodes Byzantine. On a system that tolerates only crashes, only `--faults` brings it in. */
  readonly isByzantine?: true;
  /** Draws options that name the other nodes, and the time that these options need. */
  draw?(
    random: Pick<Random, 'between' | 'unit'>,
    honest: readonly string[],
    durationsMs: readonly number[],
  ): { readonly options: Omit<FaultData, 'kind'>; readonly forMs: number };
}
