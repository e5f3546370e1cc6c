import type { OpenNetwork } from '../network.ts';

/** Leads to the nodes themselves. Proxies take longer to start than most lives last, and nothing on links is harmed here. */
export const openDirectNetwork: OpenNetwork = async () => {
  let rules = 0;
  const refuse = async (): Promise<never> => {
    throw new Error('Nobody holds rules on these links');
  };
  return {
    links: {
      holder: () => undefined,
      newRuleId: () => `rule-${++rules}`,
      apply: refuse,
      remove: async () => undefined,
      rules: async () => [],
      counters: async () => [],
      probe: refuse,
    },
    linkAddress: () => ({ host: '127.0.0.1', port: 9 }),
    hostOf: () => '127.0.0.1',
    wrap: (_, { executable, arguments: words }) => ({ executable, arguments: words }),
    lead: async (_, { endpoint }) => endpoint,
    leave: () => undefined,
    forClients: (_, endpoint) => endpoint,
    processes: () => [],
    residue: () => [],
    close: async () => undefined,
  };
};
