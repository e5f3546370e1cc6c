// One replica of a Yjs document over HTTP. It sends each change to its peers, and asks them twice a second for those that it has missed.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import * as Y from 'yjs';

const [port, file, peerUrls] = process.argv.slice(2);
const peers = peerUrls.split(',');
const doc = new Y.Doc();

const stored = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
for (const line of stored) Y.applyUpdate(doc, Buffer.from(line, 'base64'));

const post = (url, body) => fetch(url, { method: 'POST', body, signal: AbortSignal.timeout(1_000) });

doc.on('update', (update, origin) => {
  appendFileSync(file, `${Buffer.from(update).toString('base64')}\n`);
  if (origin !== 'peer') for (const peer of peers) post(`${peer}/update`, update).catch(() => {});
});

async function catchUpWith(peer) {
  const response = await post(`${peer}/missing`, Y.encodeStateVector(doc));
  Y.applyUpdate(doc, await response.bytes(), 'peer');
}
if (process.env.ANTI_ENTROPY !== 'off') {
  setInterval(() => Promise.allSettled(peers.map(catchUpWith)), 500);
}

/** The events in the order in which Yjs has applied them here. */
const events = doc.getArray('events');
const delivered = events.toArray();
events.observe(({ delta }) => delivered.push(...delta.flatMap(({ insert = [] }) => insert)));

const routes = {
  'POST update': (_, body) => Y.applyUpdate(doc, body, 'peer'),
  'POST missing': (_, body) => Y.encodeStateAsUpdate(doc, body),
  'POST entries': (key, body) => doc.getArray(`entries ${key}`).push([String(body)]),
  'GET entries': (key) => JSON.stringify(doc.getArray(`entries ${key}`)),
  'PUT title': (key, body) => doc.getMap('titles').set(key, String(body)),
  'GET title': (key) => doc.getMap('titles').get(key),
  'POST events': (_, body) => events.push([String(body)]),
  'GET events': () => JSON.stringify(delivered),
};

createServer(async (request, response) => {
  const [, name, key] = request.url.split('/');
  const route = routes[`${request.method} ${name}`];
  const body = await buffer(request).catch(() => undefined);
  if (route === undefined || body === undefined) response.writeHead(404).end();
  else response.end(route(key, body));
}).listen(port);
