import { timingSafeEqual } from 'node:crypto';
import type { Answering } from '@qflow/engine-host';
import type { Json } from '@qflow/ports';
import * as z from 'zod';
import { sha256 } from './sha256.ts';

/** What an experiment tells a node. @throws z.ZodError, RangeError for what it cannot mean */
export type Command = (body: unknown) => Json | Promise<Json>;

/** More than any rules of links need. */
const greatestBody = 256 * 1024;

/** Runs `POST /control/NAME` for who knows the token and is on this machine; the node answers everything else. */
export function controlled(answer: Answering, token: string, commands: Readonly<Record<string, Command>>): Answering {
  const expected = sha256(`Bearer ${token}`);
  return async (request, connection) => {
    const [, name] = /^\/control\/([^/]+)$/.exec(new URL(request.url).pathname) ?? [];
    if (name === undefined || request.method !== 'POST') {
      return answer(request, connection);
    }
    const isNear = /^(::ffff:)?127\./.test(connection.incoming.socket.remoteAddress ?? '');
    if (!isNear || !timingSafeEqual(sha256(request.headers.get('authorization') ?? ''), expected)) {
      return refusal(403, 'commands need the token of the configuration, and come from this machine');
    }
    const command = Object.hasOwn(commands, name) ? commands[name] : undefined;
    if (command === undefined) {
      return refusal(404, `no command "${name}": there are ${Object.keys(commands).join(', ')}`);
    }
    const body = await request.text();
    if (body.length > greatestBody) {
      return refusal(413, `a command may have ${greatestBody} characters`);
    }
    try {
      return Response.json(await command(JSON.parse(body)));
    } catch (thrown) {
      return refusal(400, thrown instanceof z.ZodError ? z.prettifyError(thrown) : String(thrown));
    }
  };
}

const refusal = (status: number, message: string): Response => Response.json({ error: { message } }, { status });
