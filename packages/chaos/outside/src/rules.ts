import { isLoopback } from '@qflow/host/child';

/** A written answer. Without a body it has the fields of its request, and a fresh id. */
export interface Stub {
  /** `*` stands for any. */
  readonly method: string;
  /** `{name}` stands for one segment, and `*` for any text. */
  readonly path: string;
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: unknown;
}

/** One line under `outside`. */
export interface Rule {
  /** As it is written. */
  readonly key: string;
  /** As in a route of `Egress`. */
  readonly host: string;
  readonly port?: number | undefined;
  /** They also answer while the tests run. */
  readonly stubs?: readonly Stub[] | undefined;
  readonly records?: boolean | undefined;
  readonly service?: string | undefined;
  /** The application is expected to do without it. */
  readonly refuses?: boolean | undefined;
}

/** A host without a port stands for these. */
export const WEB_PORTS = [443, 80];

export function normalHost(host: string): string {
  const plain = host.toLowerCase().replace(/^\[|[\].]$/g, '');
  return isLoopback(plain) ? 'localhost' : plain;
}

export const hasStandIn = ({ stubs, records }: Rule): boolean => stubs !== undefined || records === true;

/** A name comes before a pattern that covers it, and a port before its host. */
export function narrowestFirst(rules: readonly Rule[]): readonly Rule[] {
  const widthOf = ({ host, port }: Rule): number =>
    (host.startsWith('*') ? 1_000 - 2 * host.length : 0) + Number(port === undefined);
  return rules.toSorted((one, other) => widthOf(one) - widthOf(other));
}

/** @param rules the narrowest first @param port absent where only a name was looked up */
export const ruleFor = (rules: readonly Rule[], host: string, port?: number): Rule | undefined =>
  rules.find(
    (rule) =>
      (rule.host.startsWith('*') ? host.endsWith(rule.host.slice(1)) : host === rule.host) &&
      (rule.port === undefined || port === undefined || rule.port === port),
  );
