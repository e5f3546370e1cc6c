import type { NodeEvent } from '@qflow/checkers';
import type { ArmedStop } from '../../cluster/harms/stop-armed.ts';

/** Such values say of which sort an event is. Names, digests and messages have digits or spaces, and would make each one new. */
const word = /^[a-z][a-z-]{2,19}$/i;

/** An event with what sort of it that is, such as `vote\tkind\tnullify`: a common event may have a rare sort. */
export function momentOf({ event, value }: Pick<NodeEvent, 'event' | 'value'>): string {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return event;
  const sort = Object.entries(value).findLast(([, said]) => typeof said === 'string' && word.test(said));
  return sort === undefined ? event : [event, ...sort].join('\t');
}

/** What has a node stop at its `nth` such moment. */
export function stopAt(moment: string, nth: number): ArmedStop {
  const [event = '', field, said = ''] = moment.split('\t');
  return { event, nth, where: field === undefined ? {} : { [field]: said } };
}
