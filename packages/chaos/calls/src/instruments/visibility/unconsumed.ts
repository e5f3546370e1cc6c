import { traitsOf } from '@qflow/protocols';
import { type Call, commonTo } from '../trace/call.ts';

/** The publishes of a request whose loss no consumer would show. Bindings are unknown, so numbers decide where names do not. */
export function unconsumedIn(traces: readonly (readonly Call[])[], ignore: readonly string[]): readonly Call[] {
  const ofBrokers = traces.map((trace) => trace.filter(({ protocol }) => traitsOf(protocol).isBroker));
  const deliveries = ofBrokers.map((calls) =>
    calls.filter(({ kind, isPoll, isEmpty }) => kind === 'read' && isPoll && !isEmpty),
  );
  const publishes = commonTo(ofBrokers).filter(
    ({ kind, isRemoval, isOfJob, writes }) =>
      kind === 'write' && !isRemoval && !isOfJob && !ignore.includes(writes[0]!),
  );
  if (deliveries.some(({ length }) => length >= publishes.length)) return [];
  return publishes.filter(({ writes }) => !deliveries.flat().some(({ touches }) => touches[0] === writes[0]));
}
