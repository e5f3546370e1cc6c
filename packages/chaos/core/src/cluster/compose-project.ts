/** A Compose project, as the `docker` environment deploys it or attaches to it. */
export interface ComposeProject {
  readonly name: string;
  /** In the order of the target's nodes. */
  readonly containers: readonly {
    /** As the Compose file spells it. */
    readonly service: string;
    /** Of a container that runs already. */
    readonly id?: string;
    /** Inside the container. */
    readonly port?: number | undefined;
    /** `always`: the user leaves its exits to its restart policy. `as-job`: it may be a one-shot service that nothing marks as one. */
    readonly mayExit?: 'always' | 'as-job' | undefined;
  }[];
  /** The role of each service with its reason, for the plan. */
  readonly roles?: readonly string[];
  readonly scheme: 'http' | 'https';
  /** Absent where the run attaches. */
  readonly deployment?: {
    readonly directory: string;
    /** Services that run to their end before the load starts. */
    readonly jobs: readonly string[];
    /** Present where the jobs run once in a run, and later deployments start from a copy of the volumes. */
    readonly migration?: {
      /** The services that the jobs depend on. */
      readonly stores: readonly string[];
      /** The volumes that jobs and stores write to, by their keys in the model. */
      readonly volumes: readonly string[];
      /** They also write to a path of `copied`. */
      readonly writesCopies: boolean;
      /** Rewrites a result of `model` for volumes that have the work of the jobs. */
      withoutJobs(model: string): string;
    };
    /** A deployment that passed serves the next experiment. */
    readonly isReused?: boolean;
    /**
     * Present where the containers may reach only each other. `ownNames` are their host names, in lower case.
     * With `mayPass`, the calls of a start and of a recording still pass.
     */
    readonly outside?: { readonly ownNames: readonly string[]; readonly mayPass?: boolean } | undefined;
    readonly hasBuilds: boolean;
    /** Paths that containers may write to. They get a copy. */
    readonly copied: readonly string[];
    /** Where the run's project differs from the file, for the plan. */
    readonly notes: readonly string[];
    /** Whether the calls of a deployment for these capabilities go through proxies. Absent: `needsProxies` decides. */
    hasProxies?(use: { readonly needs?: readonly string[]; readonly tapsCalls?: boolean }): boolean;
    /** The Compose model as JSON, with these labels on all that it creates, and with the copies below this path of the engine. */
    model(labels: Readonly<Record<string, string>>, copies: string): string;
  };
}
