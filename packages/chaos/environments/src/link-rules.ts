import { type AppliedRule, type HistoryRecorder, type LinkRule, linkRuleSchema, RuleRefused } from '@qflow/core';

/** Gives `rule-1`, `rule-2` and so on. */
export function ruleIds(): () => string {
  let count = 0;
  return () => `rule-${++count}`;
}

/** @throws RuleRefused */
export function validRule(rule: LinkRule): LinkRule {
  const checked = linkRuleSchema.safeParse(rule);
  if (checked.success) return checked.data;
  const [issue] = checked.error.issues;
  throw new RuleRefused(`This is no rule of links: ${issue?.path.join('.')} ${issue?.message}.`);
}

/** Writes into the history that a rule came or went. */
export function recordRule(
  history: Pick<HistoryRecorder, 'faultEvent'>,
  f: string,
  { id, links }: AppliedRule,
  more = {},
): void {
  history.faultEvent({
    f,
    value: { rule: id, links: links.map(({ from, to }) => ({ from, to })), ...more },
    phase: 'invoked',
  });
}
