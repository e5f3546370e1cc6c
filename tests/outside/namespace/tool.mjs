import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { recordHistory } from '@qflow/core';
import { processes } from '@qflow/environments';
import { serve } from '@qflow/host/child';

// Plays the tool in a network of its own, where every port is free. It deploys one program, and mocks all around it.

const ports = { app: 8000, db: 8001, pay: 8002, files: 8003, unnamed: 8004, late: 8005 };
const FIXED_PORT = 5432;
const services = [
  { name: 'app', nodes: ['app'], tolerance: 0, calls: ['db'] },
  { name: 'db', nodes: ['db'], tolerance: 0, role: 'dependency', external: true, fixedPort: FIXED_PORT },
];
const routes = [
  { host: 'pay.test', port: 443, to: ports.pay },
  { host: '*.files.test', port: 80, to: ports.files },
  { host: '192.0.2.7', port: 443, to: ports.pay },
  { host: '2001:db8::7', port: 443, to: ports.pay },
  { host: 'localhost', port: 25, to: ports.files },
];
let cluster;
let runJob;

/** It replies only after the caller has closed its half. */
async function mock(name) {
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    let heard = '';
    socket
      .on('error', () => undefined)
      .on('data', (bytes) => {
        heard += bytes;
        if (heard.endsWith('\r\n\r\n')) socket.end(`HTTP/1.0 200 OK\r\n\r\n${name}`);
      });
    socket.on('end', () => (heard === 'reset' ? socket.resetAndDestroy() : socket.end(`${name} heard ${heard}`)));
  });
  await once(server.listen(ports[name], '127.0.0.1'), 'listening');
}

function isOpen(port) {
  const socket = connect(port, '127.0.0.1');
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}

function placeOf(name, directory) {
  const dataDirectory = join(directory, name);
  mkdirSync(dataDirectory);
  const listening = { link: { host: '127.0.0.1', port: ports[name] }, endpoint: `http://127.0.0.1:${ports[name]}` };
  return { dataDirectory, logFile: '', eventsFile: `${dataDirectory}.jsonl`, listening, listens: () => null };
}

/** Resolves with the port of the link to `db`. */
async function deploy({ directory, start, passes = false, refuses = !passes, moreRoutes = [], fuseDisks }) {
  await Promise.all(['db', 'pay', 'files', 'unnamed'].map(mock));
  const [logFile, trustFile] = ['egress.jsonl', 'trust.pem'].map((name) => join(directory, name));
  writeFileSync(trustFile, 'the certificates of the run');
  let link;
  async function prepare({ linkAddress, run }) {
    link = linkAddress(0, 1).port;
    const egress = {
      ports: [link, FIXED_PORT, ...(passes ? [] : [ports.late])],
      ownPorts: [ports.app],
      passFile: passes ? join(directory, 'pass') : undefined,
      routes: [...routes, ...moreRoutes],
      refuses,
      logFile,
      trustFile,
    };
    const commandOf = ([executable, ...words]) => ({
      executable,
      arguments: words,
      environment: {},
      directory,
      egress,
    });
    runJob = (words, onOutput) => run({ name: 'job', command: commandOf(words), withinMs: 60_000, onOutput });
    return {
      command: (index) => ({ ...placeOf(services[index].name, directory), ...(index === 0 && commandOf(start)) }),
      observe: async (node) => ({ node, answered: await isOpen(ports[node.name]) }),
    };
  }
  const target = { name: 'dialler', services, tolerance: () => 0, prepare };
  const request = { target, size: 2, seed: 1, runId: 'egress', directory, fuseDisks, history: recordHistory(() => {}) };
  cluster = await processes({ state: join(directory, 'state') }).deploy(request);
  return link;
}

serve({
  deploy,
  mock,
  isOpen,
  get: async (url) => text((await once(get(url, { agent: false }), 'response'))[0]),
  async job(words) {
    const output = [];
    await runJob(words, (part) => output.push(part));
    return output.join('');
  },
  process: (method) => cluster.processes[method](cluster.nodes[0]),
  refuse: () => cluster.links.apply({ id: 'r', rule: { kind: 'refuse' }, links: [{ from: 'app', to: 'db' }], seed: 1 }),
  heal: () => cluster.links.remove('r'),
  pass: (isOn) => cluster.egress.pass(isOn),
  unnamed: () => cluster.egress.unnamed(),
  unguarded: () => cluster.egress.unguarded(),
  stop: () => cluster.stop().then(cluster.residue),
});
