import type { Application } from '@qflow/systems';
import { learnCredentials } from '../../../instruments/http/credentials.ts';
import type { Forwarded, HttpRequest } from '../../../instruments/http/message.ts';
import { documentedRouteOf } from '../../../instruments/http/routes.ts';

/** The sums of a recording so far. */
export class Tally {
  requests = 0;
  bytes = 0;
  lastMs = performance.now();
  readonly routes = new Set<string | undefined>();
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
    if (typeof message !== 'string') learnCredentials(this.#application, message, 'recording');
    return message;
  }
}
