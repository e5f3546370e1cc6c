import { type ChaosTestResults, checkOfFinding, type Damage } from '@qflow/core';
import type { AcceptEntry } from '@qflow/report';

// A run plans and judges alike under every baseline file. Only this file knows what the earlier releases have written.

/** An update writes it. The files of 0.6.0 have 4, and earlier ones a lower number or none. */
export const REVISION = 5;

/** Up to 0.6.0 all findings of these checks only warned, whatever their level was. */
const CHECKS_THAT_WARNED = ['new-cases', 'clean-responses', 'across-systems', 'keeps-trying'];

/** Up to 0.6.0 such damage named no table. A masked name stands for any. */
const KINDS_WITHOUT_TABLE = ['server error', 'deadlock'];

/** An entry of an earlier release still accepts its finding, now that this fails. */
export function migrateEntry(entry: AcceptEntry): AcceptEntry {
  const onlyWarned = CHECKS_THAT_WARNED.includes(checkOfFinding(entry.finding!)!);
  const migrated = ({ warning, ...one }: Damage): Damage => ({
    ...one,
    ...(warning && !onlyWarned && { warning }),
    ...(KINDS_WITHOUT_TABLE.includes(one.kind) && { table: '***' }),
  });
  return { ...entry, ...(entry.damage && { damage: entry.damage.map(migrated) }), isOutdated: true };
}

/** Explains a run that has not passed under the file of an earlier release. */
export function noteOnUpgrade(
  baseline: { readonly file: string; readonly isOutdated: boolean; readonly isUpdated: boolean } | undefined,
  { exitCode }: ChaosTestResults,
): string | undefined {
  if (!baseline?.isOutdated || baseline.isUpdated || (exitCode !== 1 && exitCode !== 3)) return undefined;
  return `${baseline.file} is from an earlier release, which tested less. Run --update-baseline on your main branch, and review the difference.`;
}
