import type { LinkProbe, MessageProbes, MessagesProbed, ProbeRequest } from '@qflow/core';
import type { NodeProcess } from './node-process.ts';

/** How often those who receive are asked what has come. */
const pollMs = 20;
let probes = 0;

/** Sends numbered messages from node to node through their own ports, and asks those who receive what came of them. */
export async function probeMessages(
  nodes: readonly NodeProcess[],
  asked: MessageProbes,
  { links, count, everyMs, bytes = 0, withinMs }: ProbeRequest,
): Promise<readonly LinkProbe[]> {
  probes += 1;
  const probe = probes;
  const byName = new Map(nodes.map((found) => [found.node.name, found]));
  const ends = links.map(({ from, to }) => ({ from: byName.get(from), to: byName.get(to) }));
  const reachable = (found: NodeProcess | undefined): string | null =>
    found === undefined || found.state() !== 'running' ? null : found.endpoint();

  const deadline = performance.now() + withinMs + (count - 1) * everyMs;
  await Promise.all(
    nodes.map(async (sender) => {
      const to = ends.flatMap(({ from, to }) => (from === sender && to !== undefined ? [to.node.index] : []));
      const endpoint = reachable(sender);
      if (to.length > 0 && endpoint !== null) {
        await asked
          .probe(sender.node.index, endpoint, { probe, to: [...new Set(to)], count, everyMs, bytes })
          .catch(() => undefined);
      }
    }),
  );

  for (;;) {
    const came = await Promise.all(nodes.map((found) => cameTo(found)));
    const found = ends.map(({ from, to }) =>
      from === undefined || to === undefined
        ? undefined
        : came[to.node.index]?.find((one) => one.from === from.node.index),
    );
    const isOver = found.every((one) => one !== undefined && one.delaysMs.length >= count);
    if (isOver || performance.now() >= deadline) {
      return links.map(({ from, to }, place) => {
        const { delaysMs = [], doubled = 0, overtaken = 0 } = found[place] ?? {};
        return { from, to, sent: count, arrived: delaysMs.length, delaysMs, broken: false, doubled, overtaken };
      });
    }
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }

  async function cameTo(receiver: NodeProcess): Promise<readonly MessagesProbed[]> {
    const endpoint = reachable(receiver);
    return endpoint === null || !ends.some(({ to }) => to === receiver)
      ? []
      : asked.probed(receiver.node.index, endpoint, probe).catch(() => []);
  }
}
