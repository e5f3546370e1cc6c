import type { Server, Socket } from 'node:net';
import type {
  CommandSpecification,
  DeployRequest,
  LinkControl,
  Listening,
  ProcessIdentity,
  ResidueFinding,
  Target,
} from '@qflow/core';

/** What is started, without what it is given. */
export type Program = Pick<CommandSpecification, 'executable' | 'arguments'>;

/** What the nodes of a cluster on this machine reach each other over, and are reached by. */
export interface Network {
  readonly links: LinkControl;
  /** Where node `from` dials node `to`, by index. @throws RangeError unless `from` is the lower index, or calls `to` */
  linkAddress(from: number, to: number): { readonly host: string; readonly port: number };
  /** The IP address that node `index` has for the others. */
  hostOf(index: number): string;
  /** How a program is started so that it is node `index` of this network. Its process is the program's. */
  wrap(index: number, program: Program): Program;
  /**
   * From now on, links to this node lead to where it listens. Resolves with the base address at which this process reaches
   * its API, past every rule.
   */
  lead(index: number, listening: Listening): Promise<string>;
  /** Where this process reaches the port of the node's peers, past every rule. Absent: where the node listens. */
  peerAddress?(index: number): Listening['link'];
  /** Takes over a connection to the fixed port of node `to`. It passes the link of node `from`, or else no link. */
  admit?(socket: Socket, from: number | undefined, to: number): Promise<void>;
  /** Leads a listener of another network namespace to this port on loopback. Calls `listen` again after a fault has closed the port. */
  serve?(port: number, listen: () => Promise<Server>): Promise<void>;
  /** Makes the namespaces of a twin or a stranger. Absent where nodes have none. */
  clone?(request: CloneRequest): Promise<CloneNetwork>;
  /** The node is down, and dialling it is refused. */
  leave(index: number): void;
  /** Where clients reach the API of this node, under the rules of their links, given what `lead` resolved with. */
  forClients(index: number, endpoint: string | null): string | null;
  /** The processes that make it. */
  processes(): readonly ProcessIdentity[];
  /** What of it is there after it was closed, beyond what is found already. */
  residue(found: readonly ResidueFinding[]): readonly ResidueFinding[];
  /** Ends it, with all its rules. Idempotent. */
  close(): Promise<void>;
}

export interface CloneRequest {
  /** The index of the node that is copied. */
  readonly index: number;
  readonly isTwin: boolean;
  /** The clone finds the files of `copy` at the path `folder`. */
  readonly folder: string;
  readonly copy: string;
}

/** The members of `Network` for one clone. */
export interface CloneNetwork {
  wrap(program: Program, workingDirectory?: string): Program;
  lead(listening: Listening): Promise<string>;
  /** The number of packets with a payload that it has sent. */
  sent(): Promise<number>;
  close(): Promise<void>;
}

export type OpenNetwork = (
  request: Pick<DeployRequest, 'history' | 'tapsCalls'> &
    Pick<Target, 'services'> & { readonly names: readonly string[]; readonly mark: string },
) => Promise<Network>;
