import type { IncomingMessage, ServerResponse } from 'node:http';
import { credentialsIn, credentialsOf } from '@qflow/host/secrets';
import { ORIGIN_HEADER } from '@qflow/protocols';
import type { Misses } from '../misses.ts';
import { hasStandIn, normalHost, type Rule, ruleFor } from '../rules.ts';
import { type Answer, type Call, jsonAnswer, nameOf } from './call.ts';
import { forward } from './forward.ts';
import type { Provider } from './provider.ts';
import { matches } from './stubs.ts';

const MOST_REQUEST_BYTES = 64 * 2 ** 20;
/** For each kind of call. A signature is new in every request, and each credential slows the masker down. */
const MOST_CREDENTIALS = 50;

/** The server behind the links to `outside`. It lives in the tool's process, so nothing passes once that has died. */
export class StandIn {
  isRecording = false;
  readonly #provider: Provider;
  readonly #rules: readonly Rule[];
  readonly #misses: Misses;
  readonly #secrets: Set<string>;
  readonly #credentialsByCall = new Map<string, number>();

  /** @param secrets gets the credentials of the calls, for the masker */
  constructor(rules: readonly Rule[], provider: Provider, misses: Misses, secrets: Set<string>) {
    this.#provider = provider;
    this.#rules = rules;
    this.#misses = misses;
    this.#secrets = secrets;
  }

  readonly serve = (request: IncomingMessage, response: ServerResponse): void =>
    void this.#serve(request, response).catch(() => response.destroy());

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const call = await callOf(request);
    if (call === undefined) return respond(response, jsonAnswer(404, {}));
    const { hostname, port, protocol, host, href } = call.url;
    const rule = ruleFor(this.#rules, normalHost(hostname), Number(port || (protocol === 'https:' ? 443 : 80)));
    // A pattern leads a refused name here too.
    if (rule === undefined || !hasStandIn(rule)) return void response.destroy();
    this.#learn(call, () => [...credentialsOf({ ...call, url: call.target }), ...credentialsIn(href)]);
    if (!this.isRecording || !rule.records || rule.stubs?.some((one) => matches(one, call)))
      return respond(response, this.#provider.answer(call, rule));
    try {
      await forward(call, response, (answer) => {
        this.#learn(call, () => credentialsOf({ ...answer, body: Buffer.from(answer.body, 'latin1') }));
        this.#provider.learn(call, answer);
      });
    } catch (thrown) {
      if (!response.destroyed) this.#misses.add({ cause: 'unreachable', host, code: String(Object(thrown).code) });
      throw thrown;
    }
  }

  #learn(call: Call, find: () => readonly string[]): void {
    const kind = `${call.url.host} ${nameOf(call)}`;
    const [count = 0, { size }] = [this.#credentialsByCall.get(kind), this.#secrets];
    if (count < MOST_CREDENTIALS) for (const one of find()) this.#secrets.add(one);
    if (this.#secrets.size > size) this.#credentialsByCall.set(kind, count + this.#secrets.size - size);
  }
}

/** Undefined for a request that has not passed the gateway, such as the probe of a fault. */
async function callOf(request: IncomingMessage): Promise<Call | undefined> {
  const { method = '', url: target = '', headers } = request;
  const address = `${headers[ORIGIN_HEADER]}${target}`;
  if (!target.startsWith('/') || !URL.canParse(address)) return undefined;
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of request) {
    size += chunk.length;
    if (size > MOST_REQUEST_BYTES) throw new RangeError('the request is too large');
    chunks.push(chunk);
  }
  return { method, url: new URL(address), target, headers, body: Buffer.concat(chunks) };
}

function respond(response: ServerResponse, { status, headers, body }: Answer): void {
  const length = status === 204 ? {} : { 'content-length': String(body.length) };
  response.writeHead(status, { ...length, ...headers }).end(body, 'latin1');
}
