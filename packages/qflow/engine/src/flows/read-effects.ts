import type { Json } from '@qflow/ports';
import { encode } from '../codec/codec.ts';
import { isList } from '../codec/json.ts';
import { unlessMalformed } from '../codec/malformed.ts';
import type { Effect } from '../ledger/effect.ts';
import { effectsCodec } from './step-result-codec.ts';

const fieldsOf: Readonly<Record<Effect['kind'], readonly string[]>> = {
  write: ['key', 'value'],
  'compare-and-set': ['key', 'expected', 'value'],
  append: ['key', 'value'],
  'publish-event': ['event', 'payload'],
};

/** What a step asks for, as ledger operations; null when one of them is none, or out of bounds. */
export function readEffects(effects: readonly Json[]): readonly Effect[] | null {
  if (!effects.every(isEffectLike)) {
    return null;
  }
  return unlessMalformed(() => encode(effectsCodec, effects)) === null ? null : effects;
}

/** The right fields, whatever stands in them: the codec judges that. */
function isEffectLike(effect: Json): effect is Json & Effect {
  if (typeof effect !== 'object' || effect === null || isList(effect)) {
    return false;
  }
  const { kind } = effect;
  const fields = typeof kind === 'string' && Object.hasOwn(fieldsOf, kind) ? fieldsOf[kind as Effect['kind']] : null;
  const names = Object.keys(effect);
  return fields !== null && names.length === fields.length + 1 && fields.every((field) => names.includes(field));
}
