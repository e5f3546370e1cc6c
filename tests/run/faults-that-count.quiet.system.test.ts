import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { categoriesOf, type ExperimentResult } from '@qflow/core';
import { whyNoClockJumps } from '@qflow/host';
import { afterAll, expect, test } from 'vitest';
import { unless } from '../support/needs.ts';
import { bundledCommand } from '../workspaces.ts';

const cwd = mkdtempSync(join(tmpdir(), 'faults-that-count-'));
afterAll(() => rmSync(cwd, { recursive: true }));

/** Keeps notes in files, and tells its own port. */
const shelf = `
const { existsSync, readFileSync, renameSync, writeFileSync } = require('node:fs');
const [port, data] = process.argv.slice(2);
module.exports = require('node:http').createServer(async (request, response) => {
  const [text, file] = [(await request.toArray()).join(''), data + request.url];
  response.sendDate = false;
  if (request.url === '/port') return response.end(port);
  if (request.method === 'PUT') return writeFileSync(file + '~', text), renameSync(file + '~', file), response.end();
  if (request.url === '/' || !existsSync(file)) return response.writeHead(404).end();
  response.end(readFileSync(file));
}).listen(port, '127.0.0.1');`;

/** Passes each request to the shelf. It asks for the shelf's own port at its start, and "direct" uses that. */
const desk = `
import { createServer, request as send } from 'node:http';
const [port, shelf, route] = process.argv.slice(2);
const own = await (await fetch(shelf + '/port')).text();
const base = route === 'direct' ? 'http://127.0.0.1:' + own : shelf;
createServer((request, response) => {
  const call = send(base + request.url, { method: request.method }, (one) => one.pipe(response.writeHead(one.statusCode)));
  request.pipe(call.on('error', () => response.writeHead(503).end()));
}).listen(port, '127.0.0.1');`;

/** Runs a shelf as its worker. Once its clock has jumped, it starts a new program: another worker, or a helper that serves nothing. */
const master = `
const cluster = require('node:cluster');
cluster.setupPrimary({ exec: 'shelf.cjs' });
const first = cluster.fork();
const offset = () => Date.now() - performance.now();
const before = offset();
const watching = setInterval(() => {
  if (offset() - before < 60_000) return;
  clearInterval(watching);
  if (process.argv[4] === 'worker') cluster.fork().on('listening', () => first.disconnect());
  else require('node:child_process').spawn('sleep', ['600']);
}, 20);`;

writeFileSync(join(cwd, 'shelf.cjs'), shelf);
writeFileSync(join(cwd, 'desk.mjs'), desk);
writeFileSync(join(cwd, 'master.cjs'), master);

const requests = { write: 'PUT /{key} {value}', read: 'GET /{key}' };

function run(description: object, name: string): ExperimentResult {
  writeFileSync(join(cwd, 'chaos.json'), JSON.stringify(description));
  const out = mkdtempSync(join(cwd, 'out-'));
  const words = [bundledCommand, 'run', name, '--config', 'chaos.json', '--out', out];
  spawnSync(process.execPath, words, { cwd, env: { ...process.env, XDG_STATE_HOME: cwd } });
  const result = JSON.parse(readFileSync(join(out, 'result.json'), 'utf8'));
  return categoriesOf(result).flatMap(({ details }) => details)[0]!;
}

function slowShelf(route: 'direct' | 'link'): ExperimentResult {
  const services = { shelf: 'node shelf.cjs {port} {data}' };
  return run({ target: { start: `node desk.mjs {port} {shelf} ${route}`, services, ...requests } }, 'app/shelf-slow');
}

function underFault(fault: object, starts: 'worker' | 'helper'): ExperimentResult {
  const target = { nodes: 1, start: `node master.cjs {port} {data} ${starts}`, ...requests };
  const timeline = [{ at: '0s', fault, for: '4s' }];
  return run({ target, experiments: [{ name: 'own/fault', timeline, checks: ['linearizable'] }] }, 'own/fault');
}

test('a fault on a link that the application goes around is inconclusive', () => {
  expect(slowShelf('direct')).toMatchObject({
    verdict: 'inconclusive',
    reason: expect.stringContaining('shelf got no call'),
    underFaults: { requests: 0 },
  });
});

test('the same fault passes where the calls cross that link', () => {
  const { verdict, reason, faults } = slowShelf('link');

  expect(verdict, reason).toBe('pass');
  for (const { calls } of faults) expect(calls).toBeGreaterThan(0);
});

const withClockJumps = unless(whyNoClockJumps());
const jump = { 'skew-clock': { aheadMs: 600_000 } };

test('a clock jump that a new worker escapes is inconclusive', withClockJumps, () => {
  expect(underFault(jump, 'worker')).toMatchObject({
    verdict: 'inconclusive',
    reason: expect.stringContaining('it did not last'),
    faults: [{ lapse: { cause: 'escape' } }],
  });
});

test('a clock jump lasts beside a new program that serves nothing', withClockJumps, () => {
  const { verdict, reason, faults } = underFault(jump, 'helper');

  expect(verdict, reason).toBe('pass');
  expect(faults[0]!.lapse).toBeUndefined();
});
