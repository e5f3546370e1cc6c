import { createServer, type Server } from 'node:http';
import type { Inbox } from './inbox.ts';

/** Lists and removes mails. `to` selects those of one recipient, and `after` those behind an id. */
export const inboxServer = (inbox: Inbox): Server =>
  createServer(({ method, url = '' }, response) => {
    const [status, body] = respond(inbox, method, url);
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  });

function respond(inbox: Inbox, method: string | undefined, url: string): readonly [status: number, body?: unknown] {
  const [path, query = ''] = url.split('?');
  if (method === 'GET' && path === '/last-id') return [200, inbox.mails.at(-1)?.id ?? 0];
  if (path !== '/mails' || (method !== 'GET' && method !== 'DELETE'))
    return [404, { error: 'the inbox has GET /mails and DELETE /mails' }];
  // An address often has a plus, and never a space.
  const { to, after = '0', ...others } = Object.fromEntries(new URLSearchParams(query.replaceAll('+', '%2B')));
  if (Object.keys(others).length > 0 || !/^\d+$/.test(after))
    return [400, { error: 'the filters are to=ADDRESS and after=ID' }];
  const isWanted = (address: string): boolean => to === undefined || address.toLowerCase() === to.toLowerCase();
  const mails = inbox.mails.filter((mail) => mail.id > Number(after) && mail.to.some(isWanted));
  if (method === 'GET') return [200, mails];
  for (const mail of mails) inbox.remove(mail);
  return [204];
}
