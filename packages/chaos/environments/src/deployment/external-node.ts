import { NodeDidNotStart } from '@qflow/core';
import type { NodeProcess, NodeProcessOptions } from './node-process.ts';

const attempts = 3;
/** Beyond every kernel's pids, and of no boot of this machine. */
const noProcess = { pid: 2 ** 31 - 1, startTime: '0', bootId: 'external' };

/** A service that runs without the framework. It has an address, and no process to signal. */
export function externalNode({ node, specification, volume, onListening, observe }: NodeProcessOptions): NodeProcess {
  const { listening } = specification;
  if (listening === undefined) throw new TypeError(`The external service ${node.name} has no address`);
  let endpoint: string | null = null;
  return {
    node,
    specification,
    volume,
    instance() {
      throw new Error(`${node.name} is named by "url", so only its links can fail`);
    },
    identity: () => noProcess,
    state: () => 'running',
    endpoint: () => endpoint,
    lastEndpoint: () => endpoint,
    link: () => undefined,
    exited: async () => ({ exitCode: null, signal: null }),

    async start() {
      endpoint = await onListening(listening);
      let observation = await observe(endpoint);
      for (let attempt = 1; attempt < attempts && !observation.answered; attempt++)
        observation = await observe(endpoint);
      if (observation.answered) return;
      const { host, port } = listening.link;
      throw new NodeDidNotStart(
        node,
        `${host}:${port} is not reachable (${observation.cause}); start the server, or correct its "url"`,
      );
    },
  };
}
