import type { ClusterNode, MessagesProbed, Observation, PreparedTarget } from '@qflow/core';
import { request } from 'undici';
import { CommandRefused } from './command-refused.ts';
import { type NodeHealth, observationOf } from './observation.ts';

const commandWithinMs = 5_000;

/** Asks a node for its health, on a connection of its own: what others wait for says nothing about it. */
export async function observe(node: ClusterNode, endpoint: string, withinMs: number): Promise<Observation> {
  const { status, text } = await ask(`${endpoint}/api/v1/system/health`, { method: 'GET' }, withinMs);
  return status === 200
    ? observationOf(node, JSON.parse(text) as NodeHealth)
    : { node, answered: false, condition: `status ${status}` };
}

/** Asks the nodes what they do to themselves, and for messages through their ports. */
export const harmedNodes = (token: string): Required<Pick<PreparedTarget, 'harmOf' | 'messages'>> => ({
  harmOf: async (_, endpoint) => (await command('harm', endpoint, token, {})) as HarmAccount,
  messages: {
    async probe(_, endpoint, order) {
      await command('probe', endpoint, token, order, order.count * order.everyMs + commandWithinMs);
    },
    probed: async (_, endpoint, probe) =>
      (await command('probed', endpoint, token, { probe })) as readonly MessagesProbed[],
  },
});

type HarmAccount = Awaited<ReturnType<NonNullable<PreparedTarget['harmOf']>>>;

/** Resolves once the node has answered, with what it said. @throws CommandRefused, or the connection's error */
async function command(
  name: string,
  endpoint: string,
  token: string,
  content: object,
  withinMs = commandWithinMs,
): Promise<unknown> {
  const headers = { 'content-type': 'application/json', authorization: `Bearer ${token}` };
  const message = { method: 'POST' as const, headers, body: JSON.stringify(content) };
  const { status, text } = await ask(`${endpoint}/control/${name}`, message, withinMs);
  if (status !== 200) {
    throw new CommandRefused(name, endpoint, status, text);
  }
  return JSON.parse(text);
}

type Message = Pick<NonNullable<Parameters<typeof request>[1]>, 'method' | 'headers' | 'body'>;

async function ask(url: string, message: Message, withinMs: number): Promise<{ status: number; text: string }> {
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(new Error(`no answer within ${withinMs} ms`)), withinMs);
  try {
    const { statusCode, body } = await request(url, { ...message, reset: true, signal: late.signal });
    return { status: statusCode, text: await body.text() };
  } finally {
    clearTimeout(timer);
  }
}
