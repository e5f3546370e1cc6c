import type { Observation } from './cluster.ts';

/** The digests of an observation. Targets written for earlier releases give two of them as fields. */
export function digestsOf(
  observation: Pick<Observation, 'digests' | 'documents' | 'delivered'>,
): Readonly<Record<string, string>> {
  const { documents, delivered } = observation;
  return {
    ...(documents === undefined ? {} : { documents }),
    ...(delivered === undefined ? {} : { events: delivered }),
    ...observation.digests,
  };
}
