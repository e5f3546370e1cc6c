/** The addresses that the processes of one node may dial. All ports are on loopback, and its own listeners always count. */
export interface Egress {
  readonly ports: readonly number[];
  /** The first match counts. `host` is in lower case: a name, `*.` before a domain at any depth, an IP address, or `localhost` for all of loopback. */
  readonly routes: readonly { readonly host: string; readonly port: number; readonly to: number }[];
  /** False: other addresses are only reported. */
  readonly refuses: boolean;
  /** The adapters in its processes append to it. `EgressLine` in their contract has the format. */
  readonly logFile: string;
  /** The usual root certificates and that of the run, as PEM. */
  readonly trustFile?: string | undefined;
}

/** An address that a node has dialled, and that the description does not name. */
export type UnnamedAddress = {
  readonly node: string;
  /** Its name, where that is known. All of loopback is `localhost`. */
  readonly host: string;
  /** Absent where only the lookup of the name was seen. */
  readonly port?: number;
  /** It grows with each refused attempt. */
  readonly attempts: number;
};

export interface EgressControl {
  /** All since the deployment, with each refusal that a process has already met. Cheap enough to follow every request. */
  unnamed(): Promise<readonly UnnamedAddress[]>;
  /** The running programs whose connections should be refused, and cannot be. `why` tells what this machine lacks. */
  unguarded(): Promise<readonly { readonly node: string; readonly program: string; readonly why: string }[]>;
}
