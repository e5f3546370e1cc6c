import type { Command } from 'commander';
import * as z from 'zod';
import { clusterClient, NotDone } from './cluster-client.ts';
import { addPeopleCommand, type PeopleFlags, table } from './people-command.ts';

const health = z.looseObject({
  status: z.string(),
  reasons: z.array(z.string()).optional(),
  self: z.number(),
  condition: z.string(),
  view: z.number(),
  finalized: z.looseObject({ height: z.number() }),
  leader: z.number(),
  connected: z.array(z.number()),
  pendingRequests: z.number(),
});
const nodes = z.looseObject({
  nodes: z.array(
    z.looseObject({
      index: z.number(),
      peerId: z.string().optional(),
      connected: z.boolean(),
      leads: z.boolean(),
      self: z.boolean(),
    }),
  ),
});

/** `qflow health` and `qflow nodes`. */
export function addSystemCommands(program: Command): void {
  addPeopleCommand(program, 'health', 'show the health of each named node, and why it is not ok', {
    async run(_client, flags) {
      const all = await Promise.all(flags.node.map((one) => healthOf(one, flags)));
      const rows = all.map(({ node, answer, problem }) =>
        answer === undefined
          ? [node, 'no answer', '', '', '', '', problem!]
          : [
              node,
              answer.status,
              answer.condition,
              String(answer.finalized.height),
              String(answer.leader),
              String(answer.connected.length),
              answer.reasons?.join('; ') || `${answer.pendingRequests} requests wait`,
            ],
      );
      return {
        json: all.map(({ node, answer, problem }) => ({ node, ...(answer ?? { status: 'no-answer', problem }) })),
        lines: table(['NODE', 'STATUS', 'CONDITION', 'HEIGHT', 'LEADER', 'PEERS', ''], rows),
        failed: all.some(({ answer }) => answer?.status !== 'ok'),
      };
    },
  });

  addPeopleCommand(program, 'nodes', 'list the validators as a node sees them', {
    async run(client) {
      const json = await client.get('/api/v1/system/nodes', nodes);
      const rows = json.nodes.map(({ index, peerId, connected, leads, self }) => [
        String(index),
        self ? 'this node' : connected ? 'connected' : 'not connected',
        leads ? 'leader' : '',
        peerId ?? '',
      ]);
      return { json, lines: table(['NODE', 'LINK', 'ROLE', 'PEER'], rows) };
    },
  });
}

async function healthOf(node: URL, flags: PeopleFlags) {
  try {
    const answer = await clusterClient([node], flags).get('/api/v1/system/health', health);
    return { node: node.origin, answer };
  } catch (error) {
    if (error instanceof NotDone) {
      return { node: node.origin, problem: error.message };
    }
    throw error;
  }
}
