import { credentialsOf } from '@qflow/host/secrets';
import type { Application } from '@qflow/systems';
import type { Forwarded, HttpRequest } from '../../../instruments/http/message.ts';
import { documentedRouteOf } from '../../../instruments/http/routes.ts';

/** Each credential slows the masker down. */
const MOST_CREDENTIALS = 2_000;

/** The sums of a recording so far. */
export class Tally {
  requests = 0;
  bytes = 0;
  lastMs = performance.now();
  readonly routes = new Set<string | undefined>();
  readonly #credentials = new Set<string>();
  readonly #application: Application;

  constructor(application: Application) {
    this.#application = application;
  }

  add(request: HttpRequest): void {
    this.requests += 1;
    this.bytes += request.url.length + JSON.stringify(request.headers).length + request.body.length;
    this.routes.add(documentedRouteOf(this.#application, request));
    this.see(request);
  }

  see<Message extends HttpRequest | Forwarded>(message: Message): Message {
    this.lastMs = performance.now();
    if (typeof message !== 'string' && this.#credentials.size < MOST_CREDENTIALS)
      for (const one of credentialsOf(message)) this.#credentials.add(one);
    return message;
  }

  /** All at once, since the masker is built anew after each change. Servers may have logged any of them. */
  teachMasker(): void {
    for (const one of this.#credentials) this.#application.secrets?.add(one);
  }
}
