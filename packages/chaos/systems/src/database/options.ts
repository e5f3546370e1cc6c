import { nearest } from '@qflow/core';
import * as z from 'zod';
import type { Operations } from '../operations/operations.ts';
import type { NodePlace } from '../system/place.ts';
import { termsSchema, type WrittenTerms } from '../system/terms.ts';

/** A node as its server and its peers see it. */
export interface DatabaseNode extends NodePlace {
  /** The node that was promoted last: n1 at first. */
  readonly primary: NodePlace;
}

/** A program and its arguments. No shell reads them. */
type Words = readonly (string | number)[];
export type ServerCommand = Words | { readonly command: Words; readonly env?: Readonly<Record<string, string>> };

export type NodeHook<Connection> = (connection: Connection, node: DatabaseNode) => unknown;

/**
 * The errors after which an operation surely had no effect.
 * `aborted`: a conflict, which counts as a response. `rejected`: counts as unavailable. `not-leader`: the next node gets the request.
 */
export const errorKinds = ['aborted', 'rejected', 'not-leader'] as const;

/** How to start a database or a queue, connect to it, and do each operation. */
export interface DatabaseOptions<Connection> extends WrittenTerms {
  readonly name: string;
  readonly version?: string;
  /** Default 1. */
  readonly nodes?: number;
  /** How many nodes may fail while it serves on. Default: fewer than half, with `byzantine` than a third, and none with a `promote` step. */
  readonly tolerates?: number;
  /** Runs the server and the commands of `initialize` under another user id, where they would run as root. */
  readonly refusesRoot?: boolean;

  /** Whether a node may come back with an empty disk. Built-in experiments then wipe nodes. */
  readonly mayLoseDisk?: boolean;
  /** Whether a node may come back from an old copy of its disk. */
  readonly mayRestoreBackup?: boolean;

  /** Fills `node.data`: for each node before any starts, and again after a lost disk. */
  initialize?(node: DatabaseNode, run: (command: ServerCommand) => Promise<void>): unknown;
  /** Gives the copy of a node's data in `node.data` new keys, so that it runs as a stranger. */
  newIdentity?(node: DatabaseNode, run: (command: ServerCommand) => Promise<void>): unknown;
  /** Called for each start, and for plans: it must have no side effect. */
  start(node: DatabaseNode): ServerCommand;
  /** Connects to this address alone. The driver must not retry, reconnect or discover other nodes. */
  connect(address: { readonly host: string; readonly port: number }): Connection | Promise<Connection>;
  /** Default: the connection's `destroy`, `disconnect`, `close` or `end`. */
  close?(connection: Connection): unknown;
  /** Waits for a response of the server. Needed where `connect` does not. */
  readonly ping?: NodeHook<Connection>;
  /** Runs on n1, once all nodes accept connections, and again until it succeeds. */
  readonly setup?: NodeHook<Connection>;
  /** Runs on each node before the final reads, and again until it succeeds. */
  readonly beforeFinalReads?: NodeHook<Connection>;
  /** Whether this node leads now. It must respond without a quorum, too. */
  isLeader?(connection: Connection, node: DatabaseNode): boolean | Promise<boolean>;

  readonly operations: Operations<Connection>;
  /** Any error that it does not name leaves the outcome of a write unknown. */
  classify?(error: Error & { readonly [field: string]: unknown }): (typeof errorKinds)[number] | false | undefined;
  /** An operator's actions, by name. `promote` and `lead` are repeated until the node leads. */
  readonly steps?: Readonly<Record<string, NodeHook<Connection>>>;
}

/** The steps that make their node the leader: after the old one was killed, and beside it. */
export const PROMOTE = 'promote';
export const LEAD = 'lead';

const method = z.custom((value) => typeof value === 'function', 'must be a function');
const count = (least: number) => {
  const wanted = `must be a whole number from ${least} to 64`;
  return z.int(wanted).min(least, wanted).max(64, wanted).optional();
};
export const stepName = z.string('must be the name of a step').regex(/^[a-z][\w-]*$/, 'must be the name of a step');

const shape = {
  ...termsSchema.shape,
  name: z.string('must be text').min(1, 'must not be empty'),
  version: z.string('must be text').optional(),
  nodes: count(1),
  tolerates: count(0),
  refusesRoot: z.boolean('must be true or false').optional(),
  mayLoseDisk: z.boolean('must be true or false').optional(),
  mayRestoreBackup: z.boolean('must be true or false').optional(),
  initialize: method.optional(),
  newIdentity: method.optional(),
  start: method,
  connect: method,
  close: method.optional(),
  ping: method.optional(),
  setup: method.optional(),
  beforeFinalReads: method.optional(),
  isLeader: method.optional(),
  operations: z.object({}, 'must be an object of functions'),
  classify: method.optional(),
  steps: z.record(stepName, method, 'must be an object of functions, with names such as "promote"').optional(),
} satisfies Record<keyof DatabaseOptions<unknown>, z.ZodType>;

/** The first mistake in options from untyped code, as "key: problem", or null. */
export function mistakeIn<Connection>(options: DatabaseOptions<Connection>): string | null {
  const issues = z.strictObject(shape, 'must be an object').safeParse(options).error?.issues ?? [];
  for (const issue of issues) {
    if (issue.code !== 'unrecognized_keys' || issue.path.length > 0) continue;
    const near = nearest(issue.keys[0]!, Object.keys(shape));
    return `${issue.keys[0]}: there is no such option${near === undefined ? '' : `; did you mean "${near}"?`}`;
  }
  if (issues[0] !== undefined) return `${issues[0].path.join('.') || 'options'}: ${issues[0].message}`;

  const { nodes = 1, tolerates = 0, steps = {}, isLeader } = options;
  if (tolerates >= nodes) return `tolerates: must be less than "nodes", which is ${nodes}`;
  const unverified = isLeader === undefined && [PROMOTE, LEAD].find((name) => name in steps);
  return unverified ? `steps.${unverified}: needs "isLeader", which verifies it` : null;
}
