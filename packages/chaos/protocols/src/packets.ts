import { postgresPurpose } from './postgres/purpose.ts';
import type { Purpose } from './wire/response-loss.ts';

/** For the relay, which sees single packets of responses and no requests. An HTTP response may be to a write. */
export function purposeOfResponse(response: string): Purpose {
  if (response.startsWith('HTTP/1.')) return 'write';
  if (response === 'N' || response.startsWith('R\0\0\0')) return 'setup';
  if (/^((\+(QUEUED|PONG)\r\n)+$|>\d+\r\n\$)/.test(response)) return 'setup';
  if (response.slice(-6, -1) !== 'Z\0\0\0\x05') return 'unknown';
  const ends = [...response.matchAll(/C\0\0\0.([A-Z][A-Z \d]*)\0|E\0\0..S[^\0]+\0V/gs)];
  return postgresPurpose(
    ends.map(([, tag = null]) => ({ tag })),
    response.slice(-1),
  );
}
