import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import { hostname } from 'node:os';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { emit, serve } from '@qflow/environments/containers/agent';

// The keeper's agent: it runs in a container with the engine's socket. Each change to a container goes through it together with its
// undo, which it carries out when the run is gone. The undos are in a file, so that a keeper that is started again finishes them.

/** A request to the Engine API, such as `POST /containers/ID/pause`, and its body. */
export type EngineRequest = readonly [line: string, body?: object];

const UNDO_FILE = '/undos.json';
const undos = new Map<string, EngineRequest>(existsSync(UNDO_FILE) ? JSON.parse(readFileSync(UNDO_FILE, 'utf8')) : []);
const injections = new Map<string, Promise<unknown>>();

function save(): void {
  writeFileSync(`${UNDO_FILE}.new`, JSON.stringify([...undos]));
  renameSync(`${UNDO_FILE}.new`, UNDO_FILE);
}

function open([line, body]: EngineRequest): Promise<IncomingMessage> {
  const [method, path] = line.split(' ');
  const options = { socketPath: '/engine.sock', method, path, headers: { 'content-type': 'application/json' } };
  return new Promise((resolve, reject) => request(options, resolve).on('error', reject).end(JSON.stringify(body)));
}

async function send(asked: EngineRequest): Promise<unknown> {
  const response = await open(asked);
  const body = JSON.parse((await text(response)) || 'null');
  if (response.statusCode! >= 400) throw new Error(body?.message);
  return body;
}

async function restore(key: string): Promise<void> {
  await injections.get(key)?.catch(() => undefined);
  const undo = undos.get(key);
  if (undo === undefined) return;
  await send(undo).catch((error: Error) => {
    if (!/not paused|not running|no such container|marked for removal/i.test(error.message)) throw error;
  });
  if (undos.get(key) === undo) undos.delete(key);
  save();
}

const methods = {
  send,
  restore,
  wallClockMs: (): number => Date.now(),

  /** Fails unless the socket leads to the engine that runs this container. */
  start: async (): Promise<void> => void (await send([`GET /containers/${hostname()}/json`])),

  async inject({ key, fault, undo }: { key: string; fault: EngineRequest; undo: EngineRequest }): Promise<void> {
    undos.set(key, undo);
    save();
    injections.set(key, send(fault));
    await injections.get(key);
  },

  /** Emits each start, signal and exit as an event `ID ACTION`, with the exit code. */
  async follow(container: readonly string[]): Promise<void> {
    const filters = JSON.stringify({ type: ['container'], event: ['start', 'kill', 'die'], container });
    const lines = createInterface({ input: await open([`GET /events?filters=${encodeURIComponent(filters)}`]) });
    const signalled = new Set<string>();
    lines.on('line', (line) => {
      const { Action, Actor } = JSON.parse(line);
      if (Action === 'kill') signalled.add(Actor.ID);
      // A crash may be the effect of a fault, while a container that somebody else has stopped stays down.
      if (Action === 'die' && !signalled.delete(Actor.ID)) {
        undos.set(`${Actor.ID} down`, [`POST /containers/${Actor.ID}/start`]);
        save();
      }
      emit(`${Actor.ID} ${Action}`, Action === 'die' ? Number(Actor.Attributes.exitCode) : null);
    });
    lines.on('close', () => {
      throw new Error('the engine has closed its stream of events');
    });
  },
};

export type KeeperMethods = typeof methods;

export default function main(lines: AsyncIterable<string>): Promise<void> {
  return serve(lines, methods, async () => {
    await Promise.allSettled([...undos.keys()].map(restore));
    // A container may fail to start until its memory limit is back.
    for (const key of [...undos.keys()]) await restore(key);
    await send([`DELETE /containers/${hostname()}?force=true&v=true`]);
  });
}
