import type { CoverageSettings } from '@qflow/adapters';
import type { Cluster, DeployRequest, DirectedLink, Egress, Experiment, Metric, Target } from '@qflow/core';
import type { Outside } from '@qflow/outside';
import type * as z from 'zod';
import type { NeededProgram } from '../system/program.ts';
import type { Called } from './leader.ts';
import type { Requests } from './requests.ts';
import type { Tests } from './traffic.ts';

export interface CommandEnd {
  /** Null: a signal has ended it. */
  readonly exitCode: number | null;
  /** Of a run that has failed by itself, with the end of its output. */
  readonly error?: string;
}

/** How a described system runs. The description's requests and promises add the clients and the checks. */
export interface Hosting {
  /** Runs one of `commands` over the links of the first server, until the signal kills it. Rejects if it cannot start. */
  runCommand?(name: string, cluster: Cluster, signal: AbortSignal): Promise<CommandEnd>;
  /** Its `observe` is used for dependencies and workers. Servers are observed by the `ready` request. */
  readonly target: Omit<Target, 'name' | 'version' | 'workloads' | 'preflight'>;
  /** Base of relative paths, and the working directory of `invariant`. */
  readonly directory: string;
  /** Variables for `invariant`, with their placeholders still in them. */
  readonly env?: Readonly<Record<string, string>>;
  /** The URL at which this machine reaches a service past all faults. Default: `Cluster.locate` of its first node. */
  urlOf?(service: string, cluster: Cluster): string | Promise<string>;
  /** The same with the credentials of a store, as in `postgresql://user:password@host:port/name`. Default: those in `env`. */
  storeUrlOf?(service: string, cluster: Cluster): string | Promise<string>;
  /** The port that this deployment was told as `{traffic.url}`. */
  trafficPortOf?(cluster: Cluster): number | undefined;
  /** They take the place of the server. `filled` gives their placeholders the addresses of its links. */
  readonly tests?: Tests & {
    filled(text: string, cluster: Cluster): string;
    egressOf(cluster: Cluster): Egress | undefined;
    /** The ports of the deployment that they may dial. */
    portsOf(cluster: Cluster): readonly number[];
  };
  /** Present where processes get adapters. Once `watched` is set, those of later deployments tell which functions run. */
  readonly coverage?: { watched?: Pick<CoverageSettings, 'root' | 'files'> | undefined };
  /** Its deployments refuse the addresses that the description does not name. */
  readonly refusesOutside?: boolean;
  /** Present where `outside` leads a host somewhere. */
  outsideOf?(cluster: Cluster): Outside | undefined;
  /** Of a mail server that the run has built in. */
  inboxOf?(service: string, cluster: Cluster): string | undefined;
  /** The credentials that its deployments learn. */
  readonly secrets?: Set<string>;
  /** The description gives the application the plain HTTP address of the recording proxy. */
  readonly tellsTrafficUrl?: boolean;
  /** Present where roles are guessed: the hosting as the connections of a trial show it, and a line for each change. Null: none. */
  revised?(
    connections: readonly DirectedLink[],
  ): { readonly hosting: Hosting; readonly changes: readonly string[] } | null;
  /** The names and addresses by which responses refer to nodes. Default: the node names. */
  called?(): readonly Called[];
  /** Present where a deployment may outlive its trial or its experiment. */
  readonly deployments?: {
    readonly areReused: boolean;
    /** Why two deployments cannot run at once in this environment, or null. @param hasSandbox each further one gets a sandbox */
    whyNotTwo(environment: string, hasSandbox?: boolean): string | null;
    /** Present where only some experiments get proxies for their calls. A deployment with proxies serves only those. */
    hasProxies?(use: Pick<DeployRequest, 'needs' | 'tapsCalls'>): boolean;
  };
  /** Added to the cause as long as no server has ever responded. */
  readonly hint?: string;
  /** Sent with every request, unless the description has the same header. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly metrics?: readonly Metric[];
  /** The scenario among its experiments that replaces `stopped`, where no request can be aimed at the node that stops. */
  readonly stopScenario?: string;
  readonly program?: NeededProgram;
  readonly experiments?: readonly Experiment[];
}

/** One way to host a description. */
export interface HostingKind<Description extends Requests = Requests> {
  /** The key under `target:` that selects it. */
  readonly key: string;
  /** The whole description: a strict object with `requestsSchema.shape`, refined by `checkRequests`. */
  readonly schema: z.ZodType<Description> & { readonly shape: z.ZodRawShape };
  /**
   * Starts nothing. A `WrongSetting` is shown at its own key, and any other error at `key`.
   * @param base where relative paths start
   */
  host(description: Description, base: string): Hosting | Promise<Hosting>;
}
