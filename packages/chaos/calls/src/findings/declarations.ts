import type { Line } from '../instruments/effects/masks.ts';
import { isSent } from '../instruments/effects/roles.ts';
import { quoted } from './ignoring.ts';
import type { Occurrence } from './occurrence.ts';

/** Only the user knows how another service treats its calls. So a call counts, and this is the line that would declare otherwise. */
export function adviceToDeclare({ violation, steps, requests = [] }: Occurrence): string | undefined {
  const usual = requests.flatMap(({ calls }) => calls.map(({ shape }) => shape));
  const sent = steps.flatMap(({ call }) => (call?.http && call.isDurable ? call : []));
  const isAmongSent = ({ fact }: Line): boolean => isSent(fact) && sent.some(({ shape }) => shape === fact.subject);
  if (violation.rule === 'doubled' && violation.repeats.some(isAmongSent))
    return 'If the receiver takes each value of one field only once, add under "target": idempotencyFields: [THAT_FIELD]';

  const left = 'left' in violation ? violation.left : [];
  const stays = [...left, ...(violation.mismatch?.extra ?? [])].find(
    (line) => isAmongSent(line) && usual.includes(line.fact.subject) && line.fact.undoneBy === undefined,
  )?.fact;
  const ofErrorPath = sent.find(
    ({ shape, dependency }) => !usual.includes(shape) && dependency === stays?.store?.service,
  );
  return (
    ofErrorPath &&
    `If ${ofErrorPath.shape} takes ${stays!.subject} back, add under "target": undoCalls: [${quoted(ofErrorPath.shape)}]`
  );
}
