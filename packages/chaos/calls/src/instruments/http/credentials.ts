import { credentialsOf } from '@qflow/host/secrets';
import type { Application } from '@qflow/systems';
import type { HttpRequest, HttpResponse } from './message.ts';

/** Each new credential builds the masker anew, which takes about 0.07 ms for each known one. Cases bear only short pauses. */
const MOST_CREDENTIALS = { recording: 2_000, replay: 500 };

/** Teaches the masker at once, since the server may have logged the credentials of this message, and the run may be killed. */
export function learnCredentials(
  { secrets }: Application,
  message: HttpRequest | HttpResponse,
  stage: keyof typeof MOST_CREDENTIALS,
): void {
  if (secrets === undefined || secrets.size >= MOST_CREDENTIALS[stage]) return;
  for (const credential of credentialsOf(message)) secrets.add(credential);
}
