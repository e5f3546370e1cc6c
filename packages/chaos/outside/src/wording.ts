import type { UnnamedAddress } from '@qflow/core';
import { protocols } from '@qflow/protocols';
import type { Miss } from './misses.ts';
import { WEB_PORTS } from './rules.ts';

export type Explained = { readonly why: string; readonly fix: string };

const MOCK = 'start a mock under "services"';

const keyOf = (text: string): string => (/^[*[]/.test(text) ? `'${text}'` : text);

export function explainMiss(miss: Miss): Explained {
  const { host } = miss;
  if ('call' in miss) {
    const { cause, call, key, records } = miss;
    if (cause === 'repeated')
      return {
        why: `${call} at ${host} is sent again for the same resource, and no recording shows whether it would be refused`,
        fix: `Send the same idempotency key with each attempt, or ${MOCK}, and write "${keyOf(key)}: { service: NAME }".`,
      };
    const line = `${keyOf(key)}: { ${records ? 'record: true, ' : ''}stub: { '${call}': { status: 200, body: { id: '{id}' } } } }`;
    return cause === 'stale'
      ? {
          why: `${call} at ${host} follows a write, which its answer cannot show`,
          fix: `If that write changes the answer, ${MOCK}, and write "${keyOf(key)}: { service: NAME }". Otherwise add under "outside": ${line}`,
        }
      : {
          why: `${call} at ${host} has no ${records ? 'recorded answer' : 'stub'}`,
          fix: `Add under "outside": ${line}`,
        };
  }
  switch (miss.cause) {
    case 'handshake':
      return {
        why: `a client ended the TLS handshake for ${host} (${miss.code})`,
        fix: 'Let it trust the file in SSL_CERT_FILE, and use HTTP/1.1.',
      };
    case 'unreachable':
      return {
        why: `the real ${host} could not be recorded (${miss.code})`,
        fix: 'Check the network. For a private CA, run the tool with NODE_EXTRA_CA_CERTS. "stub" needs neither.',
      };
    case 'not-http':
      return {
        why: `the calls to ${host} are no HTTP/1 requests for that host`,
        fix: `For another protocol, ${MOCK}, and write "{ service: NAME }" for this host.`,
      };
  }
}

export function nameOfAddress({ host, port }: Pick<UnnamedAddress, 'host' | 'port'>): string {
  const name = host.includes(':') ? `[${host}]` : host;
  return port === undefined || WEB_PORTS.includes(port) ? name : `${name}:${port}`;
}

/** The line under `outside` that most likely fits. */
export function lineFor(address: Pick<UnnamedAddress, 'host' | 'port'>): string {
  const { port = WEB_PORTS[0]! } = address;
  const known = protocols.find(
    (one) => !WEB_PORTS.includes(port) && [one.port, ...(one.provider?.ports ?? [])].includes(port),
  );
  return `"${keyOf(nameOfAddress(address))}: ${known ? `{ service: NAME }", with a service for ${known.title}` : 'stub"'}`;
}
