import type { DirectedLink, DisconnectOptions, Repair, Trap } from '@qflow/core';
import type { Tap } from '@qflow/protocols';
import { activeRules } from './active-rules.ts';
import { probeCall } from './call-probe.ts';
import type { Link } from './link.ts';
import type { RuleRequest } from './rule.ts';

/** The requests that every process with proxies serves. The list of links may grow. */
export function proxyMethods(links: readonly Link[], tap: Tap) {
  const rules = activeRules(() => links);

  function linkOf({ from, to }: DirectedLink): Link {
    const link = links.find(({ ends }) => ends.dialler === from && ends.listener === to);
    if (link === undefined) throw new RangeError(`${from} does not call ${to}`);
    return link;
  }

  return {
    apply: (request: RuleRequest, on: readonly DirectedLink[]): void => rules.apply(request, on),
    remove: (rule: string): void => rules.remove(rule),
    rules: () => rules.ids(),
    ruleCounters: (rule: string) => rules.counters(rule),
    counters: () => links.map((link) => ({ ...link.ends, ...link.counters() })),
    callTraffic: () =>
      links.flatMap(({ ends, log }) => (log ? { from: ends.dialler, to: ends.listener, ...log.totals } : [])),
    callLog: (link: DirectedLink) => linkOf(link).log?.calls ?? [],
    clearCalls(): void {
      for (const { log } of links) log?.clear();
    },
    callProbe: (link: DirectedLink) => probeCall(linkOf(link)),
    tapRead: () => tap.read(),
    tapSet: (trap: Trap) => tap.set(trap),
    tapRelease: (response: 'deliver' | 'lose') => tap.release(response),
    tapPark: (isParked: boolean) => tap.park(isParked),
    tapRepair: (repair: Repair | null) => tap.repairs.set(repair),
    tapEndTransactions: (how: 'commit' | 'rollback') => tap.repairs.endTransactions(how),
    tapDisconnect: (callers: readonly string[], options: DisconnectOptions) => tap.disconnect(callers, options),
  };
}
