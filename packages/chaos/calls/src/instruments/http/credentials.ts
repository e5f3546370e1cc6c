import { credentialsOf } from '@qflow/host/secrets';
import type { Application } from '@qflow/systems';
import type { HttpRequest, HttpResponse } from './message.ts';

/** Each credential slows the masker down. */
const MOST_CREDENTIALS = 2_000;

/** Teaches the masker at once, since the server may have logged the credentials of this message, and the run may be killed. */
export function learnCredentials({ secrets }: Application, message: HttpRequest | HttpResponse): void {
  if (secrets === undefined || secrets.size >= MOST_CREDENTIALS) return;
  for (const credential of credentialsOf(message)) secrets.add(credential);
}
