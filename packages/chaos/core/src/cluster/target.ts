import type { Json } from '@qflow/checkers';
import type { ClientSigner, Ports, Verifier } from '@qflow/ports';
import type { Client, PlannedOperation } from './client.ts';
import type { Cluster, ClusterNode, Observation, RunClock } from './cluster.ts';
import type { ComposeProject } from './compose-project.ts';
import type { Egress } from './egress.ts';
import type { Extension } from './extension.ts';
import type { PreparedFirstStart } from './first-start.ts';
import type { Capability } from './harms/table.ts';
import type { Terms } from './promises.ts';
import type { HistoryRecorder } from './recorder.ts';
import type { NodeSelection } from './selection.ts';
import type { Service } from './services.ts';

/** A system under test. */
export interface Target extends Terms {
  readonly name: string;
  readonly version: string;
  /** Which build of it runs as processes: a SHA-256 in hex. Absent when that cannot be told. */
  readonly digest?: string;
  /** Names of the workloads that its clients can serve. */
  readonly workloads: readonly string[];
  /** How many faulty nodes a cluster of this size promises to survive. */
  tolerance(size: number): number;

  /** How many nodes it has, whatever an experiment is written for. Absent: as many as are wanted. */
  readonly size?: number;
  /** Its services, which name its nodes and fix their number. Absent: one service of the nodes n1, n2 and so on. */
  readonly services?: readonly Service[] | undefined;
  /** The only environment that can run it, which `--env` then defaults to. */
  readonly environment?: string;
  /** Its containers, for the `docker` environment. */
  readonly compose?: ComposeProject;
  /** The image of the containers that inject faults beside its own. */
  readonly sidecarImage?: string;
  /** Its nodes run already, and the cluster is attached to: restored in the end, never ended. Absent: it is deployed. */
  readonly attached?: { readonly nodes: number; readonly processes?: readonly AttachedCommand[] };
  /** What may be done to its nodes, where that is less than the environment can do. */
  readonly offers?: readonly Capability[];
  /** Why this fault cannot be injected into its nodes, such as a missing permission, or null. */
  refuses?(fault: { readonly needs: readonly Capability[]; readonly nodes: NodeSelection }): string | null;
  /** The faults that run its operator steps, as data. A sound system survives each wherever its victim may fail. */
  readonly operatorSteps?: readonly ({ readonly kind: string } & Readonly<Record<string, Json>>)[];
  /** Its nodes dial each other at addresses of their own, whatever `linkAddress` says: past every proxy. */
  readonly dialsDirectly?: true;
  /** Its nodes replicate among each other, so the links between them are worth testing. */
  readonly hasPeers?: true;
  /** Its clients serve the operations `block` and `signer`, by which the run reads the chain of each node. */
  readonly hasChain?: true;
  /** By the name of a workload or a capability: the key of its description that adds it. */
  readonly keys?: Readonly<Record<string, string>>;
  /** Kinds of events that its nodes write, such as `vote`: what checks can read of them. Absent: nobody knows beforehand. */
  readonly reports?: readonly string[];
  /** What messages between its nodes begin with, where the first byte tells their kinds apart. Absent: nobody knows. */
  readonly messages?: readonly number[];
  /** Names of settings that a swarm run may turn. The system has to keep its promises with any of them, at any value. */
  readonly knobs?: readonly string[];
  /** The JSON of a file that `explore --corpus` wrote: a search without a file of its own begins with these worlds. */
  corpus?(): Promise<unknown>;
  /** The labels that node `index` carries, by its own account, before anything is started; null where it shows none. */
  labels?(index: number): Promise<Readonly<Record<string, string>> | null>;
  /** The command that starts node `index`, as a person would type it, or whom it attaches to: for a plan. */
  commandLine?(index: number): string;

  /** Verifies before any fault that the system works as it is described. Resolves with the reason why it does not, or null. */
  preflight?(request: PreflightRequest): Promise<string | null>;

  /** Capabilities, controls, hooks and coverage points that only this system has. */
  readonly extension?: Extension;

  /** A built-in experiment with the faults and checks that this target adds to it. Any other experiment is returned as it is. */
  extend?<Experiment extends object>(experiment: Experiment): Experiment;

  /** Makes the keys and configurations of a new cluster. */
  prepare(request: PrepareRequest): Promise<PreparedTarget>;
}

interface PreflightRequest extends Pick<Terms, 'promises'> {
  readonly cluster: Cluster;
  readonly workload: {
    readonly name: string;
    readonly options?: Readonly<Record<string, Json>>;
    readonly timeoutMs: number;
    readonly converges?: boolean;
    probe(name: string): PlannedOperation;
    finalReads?(): readonly PlannedOperation[];
  };
  /** `run` verifies the needs that all experiments share; `experiment` all needs of this workload. */
  readonly scope: 'run' | 'experiment';
  /** Longest wait for a fresh cluster to serve. */
  readonly withinMs: number;
  readonly signal: AbortSignal;
  /** Is told which setting a failure is about. The last call counts. */
  readonly blame?: (setting: Blame) => void;
}

export interface Blame {
  /** Within the description, as in `operations.card.read`. */
  readonly key: string;
  /** One that has no value, without its braces. */
  readonly placeholder?: string | undefined;
}

export interface PrepareRequest {
  readonly size: number;
  readonly seed: number;
  /** See `Conditions` for both. */
  readonly horizon?: number | undefined;
  readonly knobs?: Readonly<Record<string, number>> | undefined;
  /** Where the configurations go; absent when nodes run in the framework's own process. */
  readonly directory?: string;
  /** A folder for keys, outside the results. It is removed with the cluster, also after SIGKILL. It may not exist yet. */
  readonly privateDirectory?: string;
  /**
   * Where node `from` reaches node `to`: the proxy of the pair. Only the lower index dials, so that one proxy controls
   * all that a pair says; throws for `from` >= `to`, unless the service of `from` calls that of `to`. Absent in simulation.
   */
  readonly linkAddress?: (from: number, to: number) => { readonly host: string; readonly port: number };
  /** The IP address that node `index` has for the others, at whatever port it listens. Absent unless the run starts the nodes. */
  readonly hostOf?: (index: number) => string;
  /** Of the run that the cluster is for. */
  readonly runId?: string;
  /** How long that run means to do harm: for a target that fits its settings to it. Absent in simulation. */
  readonly harmMs?: number | undefined;
  /** The experiment holds and fails single calls, and reads the stores after each case. */
  readonly tapsCalls?: boolean | undefined;
  /** Runs a one-off command on this machine, with logs under `name`. Rejects unless it succeeds. Absent unless nodes are processes. */
  readonly run?: (job: {
    readonly name: string;
    readonly command: Pick<CommandSpecification, 'executable' | 'arguments' | 'environment' | 'directory' | 'egress'>;
    readonly withinMs: number;
    /** The index of the node whose links carry its connections to a `fixedPort`. Default: no links do. */
    readonly actsAs?: number | undefined;
    /** The job repeats a start of its node, until this settles or it ends. So it may dial what the first start has dialled. */
    readonly startsUntil?: Promise<unknown> | 'exit' | undefined;
    /** Kills the job. */
    readonly signal?: AbortSignal | undefined;
    /** Receives standard output as it comes. */
    onOutput?(text: string): void;
    /** Called unless it could not start. Null: a signal has ended it. */
    onExit?(exitCode: number | null): void;
  }) => Promise<void>;
}

export interface PreparedTarget {
  /** Which process node `index` is, of a cluster that is attached to. */
  attach?(index: number): AttachedCommand;
  /** How to start node `index` as a process of its own. An external service needs only `listening`. */
  command?(index: number): CommandSpecification;
  /** Runs once, after the dependencies are ready and before other nodes start. `endpoints[index]` leads past every fault. */
  before?(endpoints: readonly (string | null)[]): Promise<void>;
  /** Present where the data is to be copied after `before`. The dependencies that have data are stopped meanwhile. */
  readonly copyData?: (() => void) | undefined;
  /** The output of `before`, where a copy of its data stands in for it. */
  readonly beforeOutput?: string | undefined;
  readonly firstStart?: PreparedFirstStart | undefined;
  /** Runs once, when all nodes are ready. No disk fault takes its writes back. Only where nodes are processes, as are the next two. */
  setUp?(endpoints: readonly (string | null)[]): Promise<void>;
  /** Adds to `Cluster.controls`. An endpoint leads past every fault, and is null while its node is down. */
  controls?(
    history: Pick<HistoryRecorder, 'faultEvent'>,
    endpointOf: (node: ClusterNode) => string | null,
  ): Readonly<Record<string, unknown>>;
  /** Called when the cluster has stopped. A promise is awaited. */
  close?(): unknown;
  /** Settings of the simulated world that its nodes need: options of `simulation()`, which the caller's own override. */
  readonly world?: Readonly<Record<string, unknown>>;
  /** The node's engine over simulated ports, already running. */
  inProcess?(index: number, ports: Ports): InProcessNode;
  /** Called once before a node's very first start in process: writes the initial content of its disk. */
  initializeDisk?(index: number, ports: Pick<Ports, 'storage' | 'crypto'>): void;

  inProcessClient?(request: InProcessClientRequest): Client;
  /** Name of the log that disk faults damage, among those that a node in process opens on its storage; or what tells it now. */
  readonly inProcessLog?: string | ((index: number) => string);

  /** A client over the real API: `endpoints[index]` is the node's base address, null while it is down. Asks `first` first. */
  client?(request: ClientRequest): Client;
  observe?(node: ClusterNode, endpoint: string, withinMs: number): Promise<Observation>;

  /**
   * Has the node at `endpoint` read its `harmFile` again. Resolves with what it does to itself since then: the id of each, and what
   * has come of it. Absent where nodes do no harm to themselves.
   */
  harmOf?(
    index: number,
    endpoint: string,
  ): Promise<Readonly<Record<string, { readonly id: number; readonly account: Json }>>>;
  /** Programs that the target's extension may start beside the nodes, by name. */
  readonly helpers?: Readonly<Record<string, Pick<CommandSpecification, 'executable' | 'arguments' | 'environment'>>>;
  /** How messages go through the nodes' own ports, which can lose, double, delay or garble them. Absent: they cannot. */
  readonly messages?: MessageProbes;
}

/** What a node is to do to itself, by the name of the harm: it reads that in the `harmFile` of its command. */
export type HarmFile = Readonly<Record<string, { readonly id: number; readonly level: Json }>>;

export interface MessageProbes {
  /** Sends numbered messages through the node's port. Resolves when the last one is sent. */
  probe(index: number, endpoint: string, order: MessageProbe): Promise<void>;
  /** What has come of a probe at this node, by sender. */
  probed(index: number, endpoint: string, probe: number): Promise<readonly MessagesProbed[]>;
}

/** One rule on what a node sends to one peer. */
export interface MessageRule {
  /** That of the rule on all its links. */
  readonly id: string;
  /** Index of the peer. */
  readonly to: number;
  readonly seed: number;
  readonly kind: 'loss' | 'duplication' | 'reordering' | 'corruption' | 'flood';
  readonly share: number;
  /** What the messages begin with that it hits, probes apart. Absent: all. */
  readonly only?: readonly number[];
  readonly byMs: number;
  /** Of a flood. */
  readonly bytesPerSecond?: number;
  readonly messageBytes?: number;
}

export interface MessageProbe {
  readonly probe: number;
  readonly to: readonly number[];
  readonly count: number;
  readonly everyMs: number;
  readonly bytes: number;
}

export interface MessagesProbed {
  /** Index of the sender. */
  readonly from: number;
  /** How long each that has come took, in the order of sending. */
  readonly delaysMs: readonly number[];
  readonly doubled: number;
  readonly overtaken: number;
}

export interface ClientRequest {
  readonly name: string;
  readonly first: number;
  endpoints(): readonly (string | null)[];
}

export interface CommandSpecification {
  readonly executable: string;
  readonly arguments: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** Where it is started; absent: where the framework runs. */
  readonly directory?: string;
  readonly egress?: Egress | undefined;
  readonly dataDirectory: string;
  /** The folder with all files of this node alone, of which a clone gets a copy. Default: `dataDirectory`. */
  readonly ownDirectory?: string;
  /** The arguments and variables of a plain restart, where starts differ. */
  readonly ofRestart?: () => Pick<CommandSpecification, 'arguments' | 'environment'>;
  /** Gives a copy of the data new keys. */
  readonly renewIdentity?: (copy: string) => Promise<void>;
  /** The append log that disk faults damage. */
  readonly logFile: string;
  /**
   * Where the node writes its events, one JSON object a line. It may turn over: then it goes on under a name with a number
   * after it, `FILE.1`, `FILE.2` and so on, and another one begins.
   */
  readonly eventsFile: string;

  /** What a line of the node's standard output says of where it listens; null when it speaks of something else. */
  listens(line: string): Listening | null;
  /** Where it was told to listen. It has started once it answers there, whatever it says on its output. Absent: `listens` tells. */
  readonly listening?: Listening;
  /** It need not open its port, and counts as ready while it runs. */
  readonly isWorker?: boolean;
  /** The environment starts nothing, and gives the node only its links. */
  readonly hasNoProcess?: boolean;
  /** Overrides the target's. */
  readonly startsWithinMs?: number;
  /** `terminate` sends this to the main process alone, as a container engine does. Absent: SIGTERM to every process. */
  readonly stopSignal?: `SIG${'TERM' | 'INT' | 'QUIT' | 'HUP' | 'USR1' | 'USR2' | 'WINCH'}`;
  /** Runs before each start of the process, and before its arguments are read. */
  readonly beforeStart?: () => Promise<void>;
  /** Called when a fault has emptied the data directory. */
  readonly afterWipe?: () => void;
  /** Runs after each exit of the process, for a part that outlives it, such as a container. The node has ended only then. */
  readonly afterExit?: () => Promise<void>;
  /** Where it reads what to do to itself, whenever that changes and before its first event: a `HarmFile`. Absent: nowhere. */
  readonly harmFile?: string;
  /**
   * Where it writes each sync of its logs while its disk is slow, and the first ones afterwards, one line each when it is
   * over: `{"start", "end"}` in nanoseconds of the machine's monotonic clock, the wait included.
   */
  readonly syncsFile?: string;
  /** Where the records of the append log lie, in order; absent when the target does not tell. */
  logRecords?(log: Uint8Array): readonly LogRecord[];
}

/** A process that somebody else runs, and by what it is told from another that has its pid by now. */
export interface AttachedCommand {
  readonly pid: number;
  /** The name of its program as the kernel knows it (`ps -o comm`). Absent: whichever it is. */
  readonly program?: string;
  /** When it was started, as the kernel counts it (field 22 of /proc/PID/stat). Absent: whenever. */
  readonly startTime?: string;
  /** Base address of its API. */
  readonly endpoint: string;
  /** How it is started again once it was killed. Absent: nothing may end it. */
  readonly start?: StartCommand;
  /** The file that holds its pid. A restart brings it up to date. */
  readonly pidFile?: string;
  /** Told of the process that has taken its place: the next run means that one. */
  onStart?(pid: number): void;
}

/** A program to start, without a shell. */
export interface StartCommand {
  readonly executable: string;
  readonly arguments: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** Where it is started. */
  readonly directory: string;
}

/** Ports are chosen by the system, never guessed: a node says where it listens. */
export interface Listening {
  /** Where peers reach it; the proxies of its links lead here. */
  readonly link: { readonly host: string; readonly port: number };
  /** Base address of its API, such as http://127.0.0.1:4001. */
  readonly endpoint: string;
}

/** Bytes `start` to `end` (excluded) of a log: the least that is written at once. */
export interface LogRecord {
  readonly start: number;
  readonly end: number;
}

/** A node in the framework's own process, over simulated ports. What is asked of it has a form of the target's own. */
export interface InProcessNode {
  /** Hands it a client's question in a turn of its own, and calls `answer` at most once. */
  ask(question: unknown, answer: (answer: unknown) => void): void;
  observe(node: ClusterNode): Observation;
  /**
   * Gives the reads whose results have changed since the last call. It must change nothing. Absent: nobody watches it.
   * @param reports what it has reported since then
   */
  shows?(
    reads: readonly PlannedOperation[],
    reports: readonly { readonly event: string; readonly value: Json }[],
  ): readonly { readonly read: PlannedOperation; readonly result: Json }[];
  /** What it does to itself beyond what the simulated world does to it. Absent: nothing. */
  readonly harmed?: {
    /** From now on it does so; null: no longer. */
    set(harm: string, level: Json | null): void;
    /** What has come of it. */
    account(harm: string): Json;
  };
  stop(): void;
}

/** The same client as over the real API, on another wire. */
export interface InProcessClientRequest {
  readonly name: string;
  readonly first: number;
  readonly nodes: number;
  readonly clock: RunClock;
  /** Calls `action` once after `delayMs` of that clock, unless the returned function is called before. */
  after(delayMs: number, action: () => void): () => void;
  /** Checks what the simulated nodes' group signs. */
  readonly verifier: Verifier;
  /** A key that only this client has. */
  readonly signer?: ClientSigner;
  /** Whether it is one of `limits.rashClients`. */
  readonly isRash?: boolean;
  /**
   * Asks node `index` over a simulated connection. Rejects with ConnectionLost when the node is down or dies meanwhile;
   * stays open for as long as it is paused, or silent.
   * @param isRefusal given where the system tells by a name of the question when it comes again: then it may, unless it was refused.
   * Says of an answer whether this asking surely had no effect.
   */
  ask(index: number, question: unknown, isRefusal?: (answer: unknown) => boolean): Promise<unknown>;
}

/** The error of a simulated request whose connection broke. `delivered`: whether the question may have reached the node before the connection was lost. */
export class ConnectionLost extends Error {
  override readonly name = 'ConnectionLost';
  readonly delivered: boolean;

  constructor(node: string, delivered: boolean) {
    super(delivered ? `the connection to ${node} was lost` : `${node} is not reached`);
    this.delivered = delivered;
  }
}
