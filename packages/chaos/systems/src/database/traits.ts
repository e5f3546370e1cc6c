import { type Cause, errorAndCauseOf, type Observation } from '@qflow/core';
import type { DatabaseNode } from './options.ts';

/** The knowledge that a preset has of its server, beyond the public options of `database`. */
export interface Traits<Connection> {
  /** Of the nodes' URLs. Default `tcp`. */
  readonly scheme?: string;
  /** Connections hold no locks and cost the server little, so no client keeps one and no limit applies. */
  readonly isSessionless?: boolean;
  /** A client stays with the node that served it last, in place of its own. */
  readonly isSticky?: boolean;
  /** Called before each operation, with the time that it has left. */
  begin?(connection: Connection, withinMs: number): void;
  /** Whether the current operation has sent no write yet, so that its failure is sure. A closed connection must send no more. */
  hasOnlyRead?(connection: Connection): boolean;
  /** The cause of a driver's own error. */
  causeOf?(error: Error & { readonly [field: string]: unknown }): Cause | undefined;
  /** Replaces `ping` and `isLeader`. */
  observe?(connection: Connection, node: DatabaseNode): Promise<Omit<Observation, 'node'>>;
}

/** An error of a driver that is part of this package. */
export class DriverError extends Error {
  override readonly cause: Cause;

  constructor(message: string, cause: Cause) {
    super(message);
    this.cause = cause;
  }
}

/** The node has not executed the operation, so the next one may get it. */
export class NotExecuted extends DriverError {}

export function failureOf(
  thrown: unknown,
  causeOf?: Traits<never>['causeOf'],
): { readonly error: string; readonly cause: Cause } {
  const { error, cause } = errorAndCauseOf(thrown);
  return { error, cause: thrown instanceof DriverError ? thrown.cause : (causeOf?.(Object(thrown)) ?? cause) };
}
