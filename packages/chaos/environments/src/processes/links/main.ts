import type { CLIENTS, DirectedLink } from '@qflow/core';
import { activeRules } from './active-rules.ts';
import { probeCall } from './calls/probe.ts';
import { type Link, openLink } from './link.ts';
import type { LinksReply, LinksRequest } from './messages.ts';

// The links of one cluster, in a process of their own: what the framework's event loop does delays no packet.

/** Not loaded: the framework is large, and these links are waited for. */
const clients: typeof CLIENTS = 'clients';

const links: Link[] = [];
const rules = activeRules(() => links);

function linkOf({ from, to }: DirectedLink): Link {
  const link = links.find(({ ends }) => ends.dialler === from && ends.listener === to);
  if (link === undefined) throw new RangeError(`${from} does not call ${to}`);
  return link;
}

async function answer(request: LinksRequest): Promise<LinksReply> {
  const { id } = request;
  switch (request.ask) {
    case 'open':
      links.push(...(await Promise.all(request.links.map((ends) => openLink(ends)))));
      return {
        id,
        reply: 'opened',
        links: links.map(({ ends, address, probeAddress }) => ({ ...ends, address, probeAddress })),
      };
    case 'upstream':
      for (const link of links) {
        if (link.ends.listener === request.to && (link.ends.dialler === clients) === request.clients) {
          link.setUpstream(request.upstream);
        }
      }
      return { id, reply: 'done' };
    case 'probe':
      for (const link of links) {
        link.setProbe(request.upstream);
      }
      return { id, reply: 'done' };
    case 'apply':
      rules.apply(request.request, request.links);
      return { id, reply: 'done' };
    case 'remove':
      rules.remove(request.rule);
      return { id, reply: 'done' };
    case 'rules':
      return { id, reply: 'rules', rules: rules.ids() };
    case 'rule-counters':
      return { id, reply: 'rule-counters', counters: rules.counters(request.rule) };
    case 'counters':
      return { id, reply: 'counters', links: links.map((link) => ({ ...link.ends, ...link.counters() })) };
    case 'call-traffic': {
      const traffic = links.flatMap(({ ends, log }) =>
        log ? { from: ends.dialler, to: ends.listener, ...log.totals } : [],
      );
      return { id, reply: 'call-traffic', traffic };
    }
    case 'call-log':
      return { id, reply: 'call-log', calls: linkOf(request).log?.calls ?? [] };
    case 'call-probe':
      return { id, reply: 'call-probe', probe: await probeCall(linkOf(request)) };
  }
}

process.on('message', async (request: LinksRequest) => {
  const reply = await answer(request).catch(
    (error: Error): LinksReply => ({ id: request.id, reply: 'failed', reason: error.message }),
  );
  if (process.connected) {
    process.send?.(reply, () => undefined);
  }
});

// Without the framework there is no cluster.
process.on('disconnect', () => process.exit(0));
