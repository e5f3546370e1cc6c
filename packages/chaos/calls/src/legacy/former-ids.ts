import { idWith } from '../cases/findings/identity.ts';
import type { Sighting } from '../cases/findings/sighting.ts';

/** The ids that 0.4.0 gave to the same case. */
export function formerIdsOf(sighting: Sighting): readonly string[] {
  const requests = sighting.requests?.map((one) => ({ ...one, name: one.formerName ?? one.name }));
  const { alarm } = sighting;
  const { rule, subject } = sighting.alarm;
  const read = sighting.requests?.find(({ name }) => rule === 'foreign-read' && name === subject);
  const alarms = alarm.formerly ?? [{ ...alarm, subject: read?.formerName ?? subject }];
  return alarms.map((one) => idWith({ ...sighting, ...(requests && { requests }), alarm: one }));
}
