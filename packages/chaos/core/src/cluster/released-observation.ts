import type { Observation } from './cluster.ts';

/** The digests of an observation. Targets written for earlier releases give two of them as fields. */
export function digestsOf(observation: Pick<Observation, 'digests'>): Readonly<Record<string, string>> {
  const { documents, delivered } = observation as { readonly documents?: string; readonly delivered?: string };
  return {
    ...(documents === undefined ? {} : { documents }),
    ...(delivered === undefined ? {} : { events: delivered }),
    ...observation.digests,
  };
}
