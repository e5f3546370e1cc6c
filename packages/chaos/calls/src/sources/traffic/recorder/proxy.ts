import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Forwarded, isSafeMethod, type OnRequest } from '../../../instruments/http/message.ts';
import { BodyReader, MOST_HEADER_BYTES, type Upstream } from '../../../instruments/http/upstream.ts';
import { Relay, tunnel } from './relay.ts';

const POLL_MS = 50;
/**
 * A request yields its turn after so long without a call, and after `busy` in any case.
 * A response that has been `open` for so long flows to its client, which may wait for a first line before it goes on.
 */
const STALLS_MS = { read: 1_000, write: 5_000, again: 200, busy: 30_000, open: 200 };

export interface ProxyListener {
  readonly onRequest: OnRequest;
  /** Whether the application is still making calls. A long poll makes none. */
  isBusy(): Promise<boolean>;
  onError(thrown: unknown): void;
  /** The proxy's own response to a request that is not for the application. */
  intercept?(request: IncomingMessage): string | undefined;
}

/** A reverse proxy on loopback. While it records, it passes one request at a time. */
export class RecordingProxy {
  webSockets = 0;
  readonly #upstream: () => Upstream | undefined;
  readonly #stallsMs: typeof STALLS_MS;
  readonly #server = createServer({
    maxHeaderSize: MOST_HEADER_BYTES,
    requestTimeout: 0,
    keepAliveTimeout: 0,
    // Java's client offers HTTP/2 with ordinary requests.
    shouldUpgradeCallback: ({ headers }) => headers.upgrade !== 'h2c',
  });
  readonly #sockets = new Set<Duplex>();
  readonly #longPolls = new Set<string>();
  #waiting: Relay[] = [];
  #recording: ProxyListener | undefined;
  #turns: Promise<void> | undefined;

  constructor(upstream: () => Upstream | undefined, stallsMs = STALLS_MS) {
    this.#upstream = upstream;
    this.#stallsMs = stallsMs;
    this.#server
      .on('connection', (socket) => this.#sockets.add(socket.on('close', () => this.#sockets.delete(socket))))
      .on('request', (request, response) => this.#accept(request, response))
      .on('upgrade', (request, socket, head) => this.#upgrade(request, socket, head));
  }

  get url(): string {
    const { address, port } = this.#server.address() as AddressInfo;
    return `http://${address}:${port}`;
  }

  async listen(port = 0): Promise<void> {
    await once(this.#server.listen(port, '127.0.0.1'), 'listening').catch(({ code }) => {
      throw new Error(
        `the recording proxy cannot listen on port ${port} (${code}); end the program there, or change "traffic.port"`,
      );
    });
  }

  record(recording: ProxyListener): void {
    this.#recording = recording;
  }

  /** Resolves once the requests so far have had their turn. Later ones pass unrecorded. */
  async endRecording(): Promise<void> {
    this.#recording = undefined;
    await this.#turns;
  }

  async close(): Promise<void> {
    this.#waiting = [];
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  async #accept(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const own = this.#recording?.intercept?.(request);
    if (own !== undefined) return void response.end(own);
    const reader = new BodyReader(request);
    const end = await reader.ended;
    if (end === 'broken') return;
    const relay = new Relay(response, reader.bytes, end === 'whole');
    if (this.#recording === undefined) return this.#pass(relay);
    this.#waiting.push(relay);
    this.#turns ??= this.#takeTurns(this.#recording);
  }

  #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const upstream = this.#upstream();
    if (upstream === undefined) socket.destroy();
    else {
      this.webSockets += 1;
      tunnel(upstream, request, socket, head);
    }
  }

  #pass(relay: Relay): void {
    void relay.forward(this.#upstream());
    relay.release();
  }

  async #takeTurns(recording: ProxyListener): Promise<void> {
    while (this.#waiting.length > 0) {
      const relay = this.#waiting.shift()!;
      await recording.onRequest(relay.request, () => this.#forward(relay, recording)).catch(recording.onError);
      // Only now, or a test that cleans the database by itself would add that to the effect of its request.
      relay.release();
    }
    this.#turns = undefined;
  }

  async #forward(relay: Relay, { isBusy }: ProxyListener): Promise<Forwarded> {
    const { method, url } = relay.request;
    const route = `${method} ${url.split('?')[0]}`;
    const { read, write, again, busy, open } = this.#stallsMs;
    const isKnown = this.#longPolls.has(route);
    const [firstMs, againMs] = isSafeMethod(method) ? [read, again] : [write, read];
    const forwarded = relay.forward(this.#upstream());
    const sentMs = performance.now();
    for (let activeMs = sentMs, headMs = sentMs; ;) {
      const response = await Promise.race([forwarded, sleep(POLL_MS)]);
      if (response !== undefined) return response;
      const nowMs = performance.now();
      if (!relay.isOpenEnded) headMs = nowMs;
      const isStream = nowMs - headMs > open;
      if (isStream) relay.flow();
      // A stream may poll its store for as long as it is open.
      const mayWork = isStream ? nowMs - headMs < firstMs : nowMs - sentMs < busy;
      if (!isKnown && mayWork && (await isBusy())) activeMs = nowMs;
      const stallMs = isKnown ? againMs : isStream ? read : firstMs;
      const isInTheWay = this.#waiting.length > 0 || this.#recording === undefined;
      if (isInTheWay && nowMs - activeMs > stallMs) {
        this.#longPolls.add(route);
        return 'stream';
      }
      // The application may be waiting for a read of its own public address.
      if (nowMs - activeMs > read) this.#passReads();
    }
  }

  #passReads(): void {
    const reads = this.#waiting.filter(({ request }) => isSafeMethod(request.method));
    this.#waiting = this.#waiting.filter((relay) => !reads.includes(relay));
    for (const relay of reads) this.#pass(relay);
  }
}
