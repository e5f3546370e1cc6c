import { decoded } from '@qflow/host/secrets';
import type { Io } from '../terminal/io.ts';

// The variables of https://opentelemetry.io/docs/specs/otel/protocol/exporter/. An empty one counts as unset.

type Variables = Io['environment'];

export const signals = ['traces', 'metrics'] as const;

export interface Endpoint {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  readonly protocol: string;
  readonly isCompressed: boolean;
  /** Paths of PEM files, by their names in Node.js's TLS options. */
  readonly tlsFiles: Readonly<Record<'ca' | 'cert' | 'key', string | undefined>>;
}

/** The longest delay of a timer. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

/** Null where the signal is not to be sent. */
export function endpointOf(signal: (typeof signals)[number], variables: Variables): Endpoint | null {
  const name = signal.toUpperCase();
  const get = (variable: string) => variables[`OTEL_${variable}`]?.trim() || undefined;
  const own = (option: string) => get(`EXPORTER_OTLP_${name}_${option}`);
  const shared = (option: string) => get(`EXPORTER_OTLP_${option}`);
  const either = (option: string) => own(option) ?? shared(option);

  // The endpoint of all signals is a base, that of one signal the whole URL.
  const url = own('ENDPOINT') ?? shared('ENDPOINT')?.replace(/\/*(?=\?|$)/, `/v1/${signal}`);
  const isOff = get('SDK_DISABLED')?.toLowerCase() === 'true' || get(`${name}_EXPORTER`)?.toLowerCase() === 'none';
  if (url === undefined || isOff) return null;
  const timeoutMs = Number(either('TIMEOUT'));
  return {
    url,
    headers: { ...pairsIn(shared('HEADERS')), ...pairsIn(own('HEADERS')) },
    timeoutMs: timeoutMs > 0 ? Math.min(timeoutMs, MAX_TIMEOUT_MS) : 10_000,
    protocol: either('PROTOCOL')?.toLowerCase() ?? 'http/json',
    isCompressed: either('COMPRESSION')?.toLowerCase() === 'gzip',
    tlsFiles: { ca: either('CERTIFICATE'), cert: either('CLIENT_CERTIFICATE'), key: either('CLIENT_KEY') },
  };
}

export function resourceOf(variables: Variables): Readonly<Record<string, string>> {
  const attributes = pairsIn(variables.OTEL_RESOURCE_ATTRIBUTES);
  return { ...attributes, 'service.name': variables.OTEL_SERVICE_NAME || attributes['service.name'] || 'qflow-chaos' };
}

/** `key=value,key=value`, percent-encoded. */
function pairsIn(text = ''): Readonly<Record<string, string>> {
  const pairs = text.split(',').flatMap((pair) => {
    const at = pair.indexOf('=');
    return at < 1 ? [] : [[pair.slice(0, at), pair.slice(at + 1)].map((part) => decoded(part.trim()))];
  });
  return Object.fromEntries(pairs);
}
