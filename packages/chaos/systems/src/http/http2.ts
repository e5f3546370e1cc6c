import { connect } from 'node:http2';
import type { Tls } from './tls.ts';

export const HTTP2_HINT =
  'it speaks gRPC or other HTTP/2, and the tool sends HTTP/1; make an HTTP/1 gateway the entry, with this server under "services"';

/** Whether the server completes the preface of HTTP/2. No request is sent. */
export function speaksHttp2(endpoint: string, withinMs: number, tls: Tls | undefined): Promise<boolean> {
  const session = connect(endpoint, { ...tls });
  const limit = setTimeout(() => session.destroy(), withinMs);
  return new Promise<boolean>((resolve) => {
    session.on('remoteSettings', () => resolve(true));
    for (const event of ['error', 'close']) session.on(event, () => resolve(false));
  }).finally(() => {
    clearTimeout(limit);
    session.destroy();
  });
}
