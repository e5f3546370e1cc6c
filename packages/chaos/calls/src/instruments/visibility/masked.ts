import type { Fact } from '../effects/facts.ts';
import { columnName } from '../effects/names.ts';
import type { Sampling } from '../harness/sampler.ts';

/** Names the data in which a mask may hide a finding. */
export function listMasks({ log, sampler: { masks } }: Pick<Sampling, 'log' | 'sampler'>): void {
  const isData = ({ expires, isOfQueueLibrary }: Fact): boolean => !expires && !isOfQueueLibrary;
  for (const { kind, subject } of masks.unsteady.filter(isData))
    log.leaveOut(`the ${kind} rows of ${subject}`, 'they also come and go without a fault, so they are not compared');
  for (const { like, path } of masks.blindSpots.filter((mask) => isData(mask.like)))
    log.leaveOut(
      `the column ${like.subject}.${columnName(path) || 'value'}`,
      'reads change it, or it varies without a fault, so it is not compared',
    );
}
