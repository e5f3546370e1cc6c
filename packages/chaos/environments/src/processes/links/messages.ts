import type { Call, CallProbe, CallTraffic, DirectedLink } from '@qflow/core';
import type { RuleCounter } from './active-rules.ts';
import type { Address, LinkEnds, LinkTraffic } from './link.ts';
import type { RuleRequest } from './rule.ts';

/** What the framework asks of the process that holds the links. Each is answered by a reply with its `id`. */
export type LinksRequest = { readonly id: number } & (
  | { readonly ask: 'open'; readonly links: readonly LinkEnds[] }
  /** Where connections to this listener lead from now on, over the links from nodes, or from clients. */
  | { readonly ask: 'upstream'; readonly to: string; readonly clients: boolean; readonly upstream: Address | null }
  /** Where connections of probes lead from now on, over every link. */
  | { readonly ask: 'probe'; readonly upstream: Address | null }
  | { readonly ask: 'apply'; readonly request: RuleRequest; readonly links: readonly DirectedLink[] }
  | { readonly ask: 'remove'; readonly rule: string }
  | { readonly ask: 'rules' }
  | { readonly ask: 'rule-counters'; readonly rule: string }
  | { readonly ask: 'counters' }
  | { readonly ask: 'call-traffic' }
  | ({ readonly ask: 'call-log' | 'call-probe' } & DirectedLink)
);

export interface OpenedLink extends LinkEnds {
  readonly address: Address;
  readonly probeAddress: Address;
}

export type LinksReply = { readonly id: number } & (
  | { readonly reply: 'opened'; readonly links: readonly OpenedLink[] }
  | { readonly reply: 'done' }
  | { readonly reply: 'rules'; readonly rules: readonly string[] }
  | { readonly reply: 'rule-counters'; readonly counters: readonly RuleCounter[] }
  | { readonly reply: 'counters'; readonly links: readonly (LinkEnds & LinkTraffic)[] }
  | { readonly reply: 'call-traffic'; readonly traffic: readonly CallTraffic[] }
  | { readonly reply: 'call-log'; readonly calls: readonly Call[] }
  | { readonly reply: 'call-probe'; readonly probe: CallProbe }
  | { readonly reply: 'failed'; readonly reason: string }
);
