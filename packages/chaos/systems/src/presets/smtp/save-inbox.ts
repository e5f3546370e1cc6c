import { once } from 'node:events';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';

const WITHIN_MS = 30_000;

/**
 * Notes the last mail of an inbox. The result removes all later mails, each time that it is called.
 * @param url a result of `Preset.inboxUrl`
 */
export async function saveInbox(url: string): Promise<() => Promise<void>> {
  const lastId = Number(await send('GET', new URL('/last-id', url)));
  return async () => void (await send('DELETE', new URL(`/mails?after=${lastId}`, url)));
}

async function send(method: string, url: URL): Promise<string> {
  // A connection of its own, since the server may have been killed since the last one.
  const sent = request(url, { method, agent: false, timeout: WITHIN_MS });
  sent.on('timeout', () => sent.destroy(new Error(`the inbox at ${url.origin} did not respond`)));
  const [response] = await once(sent.end(), 'response');
  const body = await text(response);
  if (response.statusCode >= 300) throw new Error(`the inbox at ${url.origin} responded with ${response.statusCode}`);
  return body;
}
