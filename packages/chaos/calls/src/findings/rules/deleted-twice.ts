import { damageOfRefusal, traitsOfRefusal } from './both-accepted.ts';
import type { Rule } from './rule.ts';

/** A harmless second success, also that of an insert. The name of a rule is part of its ids. */
export const deletedTwice: Rule<'deleted-twice'> = {
  check: 'clean-responses',
  title: ({ both }) => `${both} succeed, and the data is right`,
  sentence: (violation, sentenceOf) => sentenceOf({ ...violation, rule: 'both-accepted' }),
  cure: 'If a client relies on being the first, respond by the number of rows affected.',
  traits: traitsOfRefusal,
  damage: damageOfRefusal,
};
