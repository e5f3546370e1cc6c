import type { Target } from '../cluster/target.ts';
import type { Plugin } from './plugin.ts';

/** A built-in plugin that brings platforms. `Plugin` lacks this part, and a user's plugin with it is refused. */
export interface PlatformPlugin<Hosting> extends Plugin {
  readonly platforms: readonly Platform<Hosting>[];
}

/** A place that hosts described systems and keeps records of its own, such as a container engine. */
export interface Platform<Hosting> {
  /** The name of its environment, which runs no target of another platform. */
  readonly environment: string;
  /** The key and the schema of its descriptions, and the target that one stands for. */
  hosting(sidecarImage?: string): Hosting;
  /** Holds the place of one of its targets for one run. @throws Halted, Misuse */
  reserve?(target: Target, run: ReservingRun, note: (line: string) => void): Promise<Reservation>;
  /** For `recover --env`. Resolves with the exit code: 0 nothing is left, 5 something may be. */
  recover?(flags: PlatformFlags, io: PlatformIo): Promise<number>;
  /** For `doctor --env`: tries each part that a run needs. `why` is null where the part works. */
  doctor?(sidecarImage?: string): Promise<{ what: string; why: string | null; neededFor: string[] }[]>;
  /** Present where `--context`, `--namespace` or `--config` point a command away from this machine. */
  readonly cluster?: ClusterCommands;
}

/** A number is the exit code. Each throws `Misuse`. */
export interface ClusterCommands {
  /** Without a reason, it only checks. */
  halt(reason: string | null, flags: PlatformFlags, io: PlatformIo): Promise<number>;
  resume(flags: PlatformFlags, io: PlatformIo): Promise<void>;
  recover(flags: PlatformFlags, io: PlatformIo): Promise<number>;
  doctor(flags: PlatformFlags, io: PlatformIo): Promise<number>;
}

export interface PlatformFlags {
  readonly config?: string;
  readonly context?: string;
  readonly namespace?: string;
  readonly sidecarImage?: string;
  readonly check?: true;
  readonly json?: true;
}

export interface PlatformIo {
  out(text: string): void;
  error(text: string): void;
  /** Reads a configuration file. Validates nothing and loads no plugin, so that a kill switch needs neither. @throws Misuse */
  open(config: string): {
    readonly said: unknown;
    /** Relative paths in the file start here. */
    readonly base: string;
    /** `FILE:LINE:COLUMN` of a value. */
    placeOf(path: readonly string[]): string;
    /** These keys of the file's target with their variables filled in. Other variables may be unset. @throws Misuse */
    filled(target: object): unknown;
  };
}

export interface ReservingRun {
  readonly runId: string;
  readonly directory: string;
  readonly signal: AbortSignal;
}

export interface Reservation {
  /** Also aborts when the platform is halted. */
  readonly signal: AbortSignal;
  /** Resolves with whether nothing is left. May be called again. */
  release(): Promise<boolean>;
}
