import type { Command } from './commands.ts';

/** The addresses that the processes of one node may dial. All ports are on loopback, and its own listeners always count. */
export interface Egress {
  readonly ports: readonly number[];
  /** The first match counts. `host` is in lower case: a name, `*.` before a domain at any depth, an IP address, or `localhost` for all of loopback. */
  readonly routes: readonly { readonly host: string; readonly port: number; readonly to: number }[];
  /** The ports at which the node itself listens. */
  readonly ownPorts?: readonly number[];
  /** Other addresses are refused at all times. */
  readonly refuses: boolean;
  /**
   * Other addresses pass while the node starts or `EgressControl.pass` is on, and this file tells the adapters so. With neither
   * this nor `refuses`, they are only reported.
   */
  readonly passFile?: string | undefined;
  /** Absent: every Unix socket stays reachable. */
  readonly sockets?: MachineSockets | undefined;
  /** The adapters in its processes append to it. `EgressLine` in their contract has the format. */
  readonly logFile: string;
  /** The usual root certificates and that of the run, as PEM. */
  readonly trustFile?: string | undefined;
}

/** The Unix sockets that belong to the machine and not to the run. Each counts as an address that nobody has named. */
export interface MachineSockets {
  /** The real paths at which programs listened before the deployment began. */
  readonly listening: readonly string[];
  /** Calendar time. The adapters also count each older socket, since that list lacks some, and is empty without /proc. */
  readonly beforeMs: number;
}

/** An address that a node has dialled, and that the description does not name. */
export type UnnamedAddress = {
  readonly node: string;
  /** Its name, where that is known. All of loopback is `localhost`, and a Unix socket has its real path. */
  readonly host: string;
  /** Absent for a Unix socket, and where only the lookup of the name was seen. */
  readonly port?: number;
  /** It grows with each refused attempt. */
  readonly attempts: number;
};

export interface EgressControl {
  /** Lets the calls of a plain run reach the addresses that nobody has named. It does nothing where the user has asked to refuse them. */
  pass?(isOn: boolean): Promise<void>;
  /** All since the deployment, with each refusal that a process has already met. Cheap enough to follow every request. */
  unnamed(): Promise<readonly UnnamedAddress[]>;
  /** The running programs whose connections should be refused, and cannot be. `why` tells what this machine lacks. */
  unguarded(): Promise<readonly { readonly node: string; readonly program: string; readonly why: string }[]>;
}

export interface SandboxRequest {
  /** The root of the project. */
  readonly directory: string;
  /** The Unix sockets of the machine that stay reachable. */
  readonly sockets: readonly string[];
}

/** A network with only the ports of one deployment, and a private copy of the machine's files. All ports are on loopback. */
export interface Sandbox {
  /** The same command, inside. */
  wrap(command: Command): Command;
  /** Lets the programs inside dial this port of the machine. */
  openExit(port: number): Promise<OpenPort>;
  /** Opens a port of the machine that leads to this port inside. */
  openEntrance(port: number): Promise<OpenPort>;
}

export interface OpenPort {
  readonly port: number;
  close(): void;
}
