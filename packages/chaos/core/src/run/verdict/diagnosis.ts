import type { History } from '@qflow/checkers';
import type { Extension } from '../../cluster/extension.ts';
import type { CheckResult } from '../../result/result.ts';
import type { Judgement } from './judge.ts';

/** Appends the target's diagnosis to the reason of each failed check, and so to every report. No verdict changes. */
export function diagnosed(judgement: Judgement, history: History, extension: Extension | undefined): Judgement {
  const sentencesOf = (check: CheckResult): readonly string[] => {
    try {
      return [...(extension?.diagnose?.(check, history) ?? [])];
    } catch {
      // The failure stands without a diagnosis.
      return [];
    }
  };
  let { reason } = judgement;
  const checks = judgement.checks.map((check) => {
    if (check.verdict !== 'fail') return check;
    const longer = [check.reason, ...sentencesOf(check)].join('. ');
    if (reason === `${check.name}: ${check.reason}`) reason = `${check.name}: ${longer}`;
    return { ...check, reason: longer };
  });
  return { ...judgement, reason, checks };
}
