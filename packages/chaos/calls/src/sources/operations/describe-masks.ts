import { groupsOf } from '@qflow/core';
import type { Fact } from '../../instruments/effects/facts.ts';
import { isListed, tableOf } from '../../instruments/effects/names.ts';
import type { Sampling } from '../../instruments/harness/sampler.ts';

const MOST_NAMES = 12;

function listed(names: readonly string[]): string {
  const all = [...new Set(names)];
  return `${all.slice(0, MOST_NAMES).join(', ')}${all.length > MOST_NAMES ? ` and ${all.length - MOST_NAMES} more` : ''}`;
}

/** Everything that cases compare less than exactly, each with its reason. @param effects the facts of plain requests */
export function describeMasks({ sampler, stores, application }: Sampling, effects: readonly Fact[]): readonly string[] {
  const { masks } = sampler;
  const { ignore = [], compare = [], messages = [] } = application.requests;
  const isCompared = (fact: Fact): boolean => !fact.isOfQueueLibrary && !isListed(ignore, fact);
  const fields = groupsOf(
    masks.fields.filter(({ like }) => isCompared(like)),
    ({ like }) => like.subject,
  ).map((own) => {
    const parts = groupsOf(own, ({ hides }) => hides).map(
      (same) => `${same[0].hides} in ${listed(same.map(({ path }) => path || 'the body'))}`,
    );
    return `  ${own[0].like.subject}: ${parts.join('; ')}`;
  });
  const lenient = effects.filter((fact) => fact.store !== undefined && isCompared(fact) && !isListed(compare, fact));
  const groups = {
    'Not compared, since the file ignores them': ignore,
    'Not compared, since their rows also come and go without a fault': masks.unsteady.filter(isCompared).map(tableOf),
    'Not compared, since they belong to a queue library': effects.filter((fact) => fact.isOfQueueLibrary).map(tableOf),
    'Compared only while they exist, since they expire': lenient.filter(({ expires }) => expires).map(tableOf),
    'Messages, so a repeated or lost one is only a note': lenient
      .filter((fact) => isListed(messages, fact))
      .map(tableOf),
  };
  return [
    ...(fields.length === 0 ? [] : ['Masked, since they vary without a fault:', ...fields]),
    ...Object.entries(groups).flatMap(([reason, names]) => (names.length === 0 ? [] : `${reason}: ${listed(names)}`)),
    ...[...stores.unread].map(([service, why]) => `The data of ${service} is not compared: ${why}`),
  ];
}
