import { traitsOf } from '@qflow/protocols';
import { commonTo, type Point } from '../trace/call.ts';

/** The publishes of a request whose loss no consumer would show. Bindings are unknown, so numbers decide where names do not. */
export function unconsumedIn(traces: readonly (readonly Point[])[], ignore: readonly string[]): readonly Point[] {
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
