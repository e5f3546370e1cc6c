// Runs one node of a cluster that any release made, with the build that is asked for: `.ci/long upgrade` starts its nodes with it.
// node tests/qflow/released-node.mjs QFLOW KEYS NUMBER ADDRESS PEERS DATA. ADDRESS is for clients, PEERS lists where all nodes meet.
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const [qflow, keys, number, address, peers, data] = process.argv.slice(2);
const self = Number(number) - 1;
const place = (text) => {
  const [host, port] = text.split(':');
  return { host, port: Number(port) };
};

const file = join(data, 'configuration.json');
if (!existsSync(file)) {
  const meeting = peers.split(',').map(place);
  const home = join(keys, `node-${self}`);
  const made = JSON.parse(readFileSync(join(home, 'configuration.json'), 'utf8'));
  const configuration = {
    ...made,
    api: { ...made.api, ...place(address) },
    p2p: { ...made.p2p, ...meeting[self] },
    // Of two nodes only one dials, and only that one knows an address.
    peers: made.peers.map((peer) => (peer.address === undefined ? peer : { ...peer, address: meeting[peer.index] })),
  };
  // A node whose log is not there believes that it lost it.
  cpSync(home, data, { recursive: true });
  writeFileSync(file, JSON.stringify(configuration), { mode: 0o600 });
}

// In this process, so that whoever ends it ends the node.
process.argv.splice(2, Infinity, 'node', '--config', file);
await import(pathToFileURL(resolve(qflow)).href);
