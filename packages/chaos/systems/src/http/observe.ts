import type { Observation } from '@qflow/core';
import type { Preflight } from '../system/preflight.ts';
import { type Exchange, type ExchangeOptions, exchange } from './exchange.ts';
import { HTTP2_HINT, speaksHttp2 } from './http2.ts';
import { type Called, opinionIn } from './leader.ts';
import { type RequestTemplate, requestFor } from './request-template.ts';
import { transcriptOf } from './responses.ts';

export interface ObserveOptions extends Pick<ExchangeOptions, 'headers' | 'tls'> {
  readonly ready?: RequestTemplate | undefined;
  readonly leader?: RequestTemplate | undefined;
  /** Added to the cause as long as no node has ever responded. */
  readonly hint?: string | undefined;
  called(): readonly Called[];
}

const atAll: RequestTemplate = { method: 'GET', path: '/' };
const POLL_MS = 100;

/** Requests the readiness of nodes, and their opinion on the leader. */
export class HttpObserver {
  readonly #options: ObserveOptions;
  /** The last exchange about the leader, by node. */
  readonly #transcripts = new Map<string, string>();
  /** Once a body has named the leader, a bare 2xx is no claim to lead: it may come in the middle of an election. */
  #bodiesNameLeader = false;
  #hasResponded = false;

  constructor(options: ObserveOptions) {
    this.#options = options;
  }

  /** A node is ready by a status below 400, or by any response where `ready` is not set. */
  async observe(endpoint: string, withinMs: number, node: string): Promise<Omit<Observation, 'node'>> {
    const { ready, leader } = this.#options;
    const send = async (template: RequestTemplate) => {
      const request = requestFor(template, {});
      const response = await exchange(endpoint, request, withinMs, this.#options);
      return { response, transcript: transcriptOf(response, request) };
    };
    const [{ response, transcript }, leading] = await Promise.all([send(ready ?? atAll), leader && send(leader)]);
    if (leading !== undefined) this.#transcripts.set(node, leading.transcript);
    const answered = response.came === 'answer' && (ready === undefined || response.status < 400);
    this.#hasResponded ||= response.came === 'answer';
    if (!answered) {
      const hint = this.#hasResponded ? undefined : await this.#hintAfter(response, endpoint, withinMs);
      return { answered, cause: hint ? `${transcript} (${hint})` : transcript };
    }
    const named = leading && this.#leaderIn(leading.response, node);
    const dateMs = Date.parse(response.headers?.date ?? '');
    return {
      answered,
      ...(ready && { ready: true }),
      ...(Number.isNaN(dateMs) ? {} : { dateMs }),
      ...(named === undefined ? {} : { leader: named }),
    };
  }

  /** Waits until most opinions name one leader. Resolves with null then, or else with the responses: a leader is never guessed. */
  async whyNoLeader({ cluster, workload, withinMs, signal }: Preflight): Promise<string | null> {
    if (this.#options.leader === undefined || cluster.nodes.length === 1) return null;
    const endNs = cluster.clock.nowNs() + withinMs * 1e6;
    // Twice in a row: where every node claims to lead, a failed request can leave one claim alone.
    for (let agreed = 0; agreed < 2;) {
      const votes = (await cluster.observe(workload.timeoutMs)).flatMap(({ leader }) => leader ?? []);
      const hasMajority = votes.some((name) => 2 * votes.filter((vote) => vote === name).length > votes.length);
      agreed = hasMajority ? agreed + 1 : 0;
      if (!hasMajority && cluster.clock.nowNs() >= endNs) {
        const responses = cluster.nodes.slice(0, 3).map(({ name }) => `at ${name}, ${this.#transcripts.get(name)}`);
        return `the responses do not tell who leads: ${responses.join('; ')}. Correct "leader", or remove it`;
      }
      await cluster.clock.sleep(POLL_MS, signal);
    }
    return null;
  }

  async #hintAfter(response: Exchange, endpoint: string, withinMs: number): Promise<string | undefined> {
    const { hint, tls } = this.#options;
    const isTurnedAway = response.came === 'silence' && response.cause !== 'timeout';
    return isTurnedAway && (await speaksHttp2(endpoint, withinMs, tls)) ? HTTP2_HINT : hint;
  }

  #leaderIn(response: Exchange, node: string): string | undefined {
    if (response.came !== 'answer' || response.status >= 300) return undefined;
    const opinion = opinionIn(response.text, node, this.#options.called());
    if (opinion === null) return this.#bodiesNameLeader ? undefined : node;
    this.#bodiesNameLeader ||= opinion.leader !== undefined;
    return opinion.leader;
  }
}
