import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { type ChaosTestResults, lackingDamage, nameMatcher } from '@qflow/core';
import { readText } from '@qflow/host';
import { replaceFile } from '../results/replace-file.ts';
import { Unwritten } from '../results/run-directory.ts';
import { coverageAfter } from './coverage.ts';
import { rewritten } from './document.ts';
import { findingsAfter } from './findings.ts';
import { baselineOf } from './read.ts';

/** Adds the findings of a run, and removes the entries that it has shown to be fixed. Returns a line that says so. @throws Misuse, Unwritten */
export function updateBaseline(file: string, result: ChaosTestResults, workingDirectory: string): string {
  // The file may have been edited during the run.
  const { entries, coverage } = baselineOf(file, true, workingDirectory)!;
  const path = resolve(workingDirectory, file);
  const text = existsSync(path) ? readText(file, workingDirectory) : '';
  const findings = findingsAfter(entries, result);
  const updated = rewritten(text, { findings, ...coverageAfter(coverage, result) });
  try {
    replaceFile(path, updated);
  } catch (thrown) {
    throw new Unwritten(path, thrown);
  }

  const after = baselineOf(file, true, workingDirectory)!;
  const { size } = new Set(after.coverage.untested.map(({ endpoint }) => endpoint));
  const kept = entries.filter((_, place) => findings.some(({ from }) => from === place)).length;
  const grown = after.entries.filter(({ finding, damage = [] }) =>
    entries.some(
      (old) =>
        old.finding === finding && old.damage && lackingDamage(damage, old.damage, nameMatcher([], [])).length > 0,
    ),
  );
  return [
    `Baseline file ${file}: ${after.entries.length - kept} added, ${kept} kept, ${entries.length - kept} removed`,
    ...(grown.length === 0 ? [] : [`entries with more damage: ${grown.length}`]),
    ...(size === 0 ? [] : [`untested endpoints: ${size}`]),
  ].join('; ');
}
