/**
 * The protocols that proxies decode. `@qflow/protocols` has everything else about them.
 * `connectsOnDemand`: its usual clients try a new connection for each call, and do not pause by themselves after a failure.
 */
const decoded = {
  amqp: { connectsOnDemand: false },
  http: { connectsOnDemand: true },
  mongodb: { connectsOnDemand: false },
  mysql: { connectsOnDemand: false },
  postgres: { connectsOnDemand: true },
  redis: { connectsOnDemand: false },
  smtp: { connectsOnDemand: true },
};

export type DecodedProtocol = keyof typeof decoded;

/** As told by the first bytes of a connection. `http` is HTTP/1 without TLS. */
export type CallProtocol = DecodedProtocol | 'http2' | 'tls' | 'unknown';

/** Undefined for a protocol that is not decoded. */
export const clientsOf = (protocol: CallProtocol | null): { readonly connectsOnDemand: boolean } | undefined =>
  decoded[protocol as DecodedProtocol];

/** One request to a dependency, as its caller experienced it. It holds nothing of the payload. */
export type Call = {
  /** On the run's clock. */
  readonly startNs: number;
  /** Null while the call is open. */
  readonly endNs: number | null;
  /** `error`: HTTP 5xx or 429. `abandoned`: the caller closed the connection. `broken`: the other side did. */
  readonly outcome: 'open' | 'ok' | 'error' | 'abandoned' | 'broken';
  /** Part of opening a connection. */
  readonly isSetup: boolean;
  /** Calls with the same route, statement or command share this serial number. 0: unknown. */
  readonly kind: number;
  /** Calls whose arguments are equal too share this one. 0: unknown. */
  readonly request: number;
};

/** The traffic between a caller and its dependency, without probes. */
export type CallTraffic = {
  readonly from: string;
  readonly to: string;
  readonly sentBytes: number;
  readonly receivedBytes: number;
  /** Null before the first byte. */
  readonly protocol: CallProtocol | null;
  /** The kinds of rule that have hit a call so far. */
  readonly hitBy: readonly string[];
  /** When the log of calls reached its limit, on the run's clock. */
  readonly fullAtNs: number | null;
};

/** The outcome of one HTTP request of the framework's own, sent under the rules of a link. */
export type CallProbe = {
  readonly isRefused: boolean;
  readonly reachedServer: boolean;
  /** Null without a response. */
  readonly status: number | null;
  readonly isComplete: boolean;
};

/** Links that tell requests from responses. */
export interface CallControl {
  /** One entry for each link from a caller to a dependency. */
  traffic(): Promise<readonly CallTraffic[]>;
  /** The calls over one link, in the order of their start. */
  log(from: string, to: string): Promise<readonly Call[]>;
  /** Forgets the calls, bytes and hits so far. A deployment that serves several experiments needs it. */
  clear?(): Promise<void>;
  /** The probe has a server of its own, so the dependency never sees it. */
  probe(from: string, to: string): Promise<CallProbe>;
}
