import type { AppliedRule, LinkCounter, LinkProbe, LinkTraffic, ProbeRequest } from '@qflow/core';

/** Where a program listens, inside its node's namespace. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** By which way connections come to a node's API: under the rules of links from clients, or past all rules. `peers` leads past them to its peers' port. */
export type Way = 'clients' | 'control' | 'peers';

/** What the framework asks of the process that holds the namespaces. Each is answered by a reply with its `id`. */
export type NetworkRequest = { readonly id: number } & (
  | { readonly ask: 'open'; readonly names: readonly string[] }
  /** Comes with a server that listens where the framework is; what it accepts leads to the API of this node. */
  | { readonly ask: 'serve'; readonly index: number; readonly way: Way }
  | { readonly ask: 'lead'; readonly index: number; readonly link: Address; readonly api: Address | null }
  | { readonly ask: 'apply'; readonly rule: AppliedRule }
  | { readonly ask: 'remove'; readonly rule: string }
  | { readonly ask: 'rules' }
  | { readonly ask: 'counters'; readonly rule: string }
  | { readonly ask: 'traffic' }
  | { readonly ask: 'probe'; readonly request: ProbeRequest }
);

export type NetworkReply = {
  readonly id: number;
} /** Processes that hold the namespaces of the nodes, in their order. */ & (
  | { readonly reply: 'opened'; readonly nodes: readonly number[] }
  | { readonly reply: 'done' }
  | { readonly reply: 'rules'; readonly rules: readonly string[] }
  | { readonly reply: 'counters'; readonly counters: readonly LinkCounter[] }
  | { readonly reply: 'traffic'; readonly traffic: readonly LinkTraffic[] }
  | { readonly reply: 'probed'; readonly probes: readonly LinkProbe[] }
  | { readonly reply: 'failed'; readonly reason: string }
);
