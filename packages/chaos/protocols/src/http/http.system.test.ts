import { once } from 'node:events';
import { Agent, createServer as createHttpServer, request } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { link, trap, trapped, withServer } from '../compliance/link.ts';
import { type Client, tapCompliance } from '../compliance/tap.ts';
import { host, type Server } from '../testing/servers.ts';

describe('HTTP', () => {
  async function start(): Promise<Server> {
    const posted: unknown[] = [];
    const api = createHttpServer(({ method, url }, response) => {
      if (method === 'POST') posted.push(url);
      if (method === 'PUT') response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync('done'));
      else response.end(JSON.stringify(posted.filter((one) => one === url)));
    });
    await once(api.listen(0, host), 'listening');
    return { port: (api.address() as AddressInfo).port, stop: async () => api.close().closeAllConnections() };
  }
  async function open(port: number): Promise<Client> {
    const agent = new Agent({ keepAlive: true });
    const send = (method: string, body?: string) => async (key: string) => {
      const [response] = await once(
        request({ host, port, agent, method, path: `/notes/${key}?a=b` }).end(body),
        'response',
      );
      const content = await text(response);
      if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
      return JSON.parse(content).length;
    };
    return { add: send('POST', 'note'), count: send('GET'), kill: () => agent.destroy() };
  }
  withServer(start);
  tapCompliance(open, { add: ['POST /notes/#', /503/], count: ['GET /notes/#', /503/], starting: /503/ });

  test('a response that ends with its connection is held with that end, and the write keeps its payload', async () => {
    await trap('hold', 'PUT /v1/charges/#');
    const caller = connect(link.port, host);
    caller.write('PUT /v1/charges/ch_1 HTTP/1.0\r\nIdempotency-Key: once\r\nContent-Length: 3\r\n\r\npay');
    const response = text(caller);
    expect((await trapped()).http).toEqual({
      method: 'PUT',
      target: '/v1/charges/ch_1',
      idempotencyKey: 'once',
      request: 'pay',
      response: 'done',
    });
    expect(caller.bytesRead).toBe(0);
    await link.tap.release('deliver');
    expect(await response).toContain('200 OK');
  });
});
