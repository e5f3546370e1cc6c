import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { Grammar } from './wire/framer.ts';
import type { Decoder, Session } from './wire/session.ts';

/** The properties of a protocol that verdicts depend on. Other packages read these, and never compare its name. */
export interface Traits {
  /** Reads and writes can share a transaction that rolls back, as in SQL. */
  readonly hasTransactions: boolean;
  /** `stores`: a write changes data that a reader sees. `sends`: the call itself is the only evidence. */
  readonly effect: 'stores' | 'sends';
  /** Beside another store, it mostly holds copies, locks and queues. */
  readonly usuallyCaches: boolean;
  /** It has no locking reads, no foreign keys and no serializable transactions. */
  readonly storesDocuments?: true;
  /** It passes messages on at least once, so only the work of their consumers shows an effect. */
  readonly isBroker?: true;
  /** Its calls are mails, which senders deliver at least once or at best effort. */
  readonly carriesMail?: true;
  /** Further sessions can lock its rows, and so stop a statement between two of them. */
  readonly offersRowLocks?: true;
  /** By default, all plain reads of a transaction see the snapshot of its first one. */
  readonly keepsSnapshot?: true;
  /** Only quotes keep the case of a name, and FOR UPDATE OF names the tables of a join that it locks. */
  readonly isStandardSql?: true;
}

export interface Login {
  readonly user?: string | undefined;
  readonly password?: string | undefined;
  readonly database?: string | undefined;
}

export interface Container {
  readonly command: readonly string[];
  /** The value of the first of these variables that is set. */
  variable(...names: readonly string[]): string | undefined;
}

/** A protocol whose single calls a proxy can describe, hold and fail. */
export interface Protocol {
  readonly title: string;
  readonly traits: Traits;
  /** The schemes of its URLs without TLS, each with the name of its JDBC driver. */
  readonly schemes: Readonly<Record<string, { readonly jdbc?: string }>>;
  readonly port: number;
  readonly speaksFirst: 'caller' | 'dependency';
  /** Whether these are the first bytes of one of its connections. */
  detects(first: Buffer): boolean;
  decoder(session: Session): Decoder;
  /**
   * Plays a server that accepts connections, but is not ready. The grammar reads the caller's bytes from the first one, and the
   * connection closes when it returns. Default: the connection closes at once.
   */
  whileStarting?(reply: (bytes: Buffer) => void): Grammar;
  /** For a protocol that starts TLS in its own way, where a provider's host stands for a service of the run. */
  readonly provider?: {
    readonly ports: readonly number[];
    /** Plays the provider's side of TLS for a caller that has dialled `port`, and passes plain bytes on. A close or a reset passes too. */
    relay(caller: Socket, service: Socket, port: number, secure: (plain: Socket) => Promise<TLSSocket>): void;
  };
  /** The container images of its servers. */
  readonly images?: {
    readonly named: RegExp;
    /** The accounts that may read a container's data, the most privileged first. */
    logins(container: Container, ofCaller: Login): readonly Login[];
  };
}
