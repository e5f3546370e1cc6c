import { join } from 'node:path';
import { exitCodeOf, printRerun } from '@qflow/core';
import type { FoundShard, SearchPart } from '@qflow/runner';
import { searchFile } from '@qflow/runner/results';
import { countBy } from 'es-toolkit/array';
import { verdictsOf } from '../loop/summary.ts';

/** Joins the shards of a search or a range on a real system. Findings of one check in one experiment become one. */
export function mergeSearch(shards: readonly FoundShard<SearchPart>[], gaps: readonly string[], shown: string) {
  const files: { name: string; content: string }[] = [];
  const findings = new Map<string, SearchPart['document']['findings'][number]>();
  const faults = new Map<string, { injected: number; verified: number }>();
  for (const { index, part } of shards) {
    for (const found of part.document.findings) {
      const key = `${found.experiment} ${found.check}`;
      const finding = findings.get(key) ?? { ...found, runs: [] };
      if (!findings.has(key) && found.file !== undefined) {
        const name = found.file.replace(/\.yaml$/, `-shard-${index}.yaml`);
        files.push({ name, content: part.files[found.file] ?? '' });
        const rerun = found.rerun && { ...found.rerun, experiments: [join(shown, name)] };
        Object.assign(finding, { file: name }, rerun && { rerun, again: printRerun(rerun) });
      }
      findings.set(key, { ...finding, runs: [...finding.runs, ...found.runs] });
    }
    for (const [kind, own] of Object.entries(part.document.faults)) {
      const { injected = 0, verified = 0 } = faults.get(kind) ?? {};
      faults.set(kind, { injected: injected + own.injected, verified: verified + own.verified });
    }
  }
  const runs = shards.flatMap(({ index, part }) => part.document.runs.map((run) => ({ ...run, shard: index })));
  const verdicts = countBy(runs, ({ verdict }) => verdict);

  // Each shard has decided whether its inconclusive runs count.
  const codes = shards.map(({ part }) => part.document.exitCode);
  const isOpen = gaps.length > 0 || codes.includes(3);
  const exitCode = exitCodeOf({
    verdicts: [codes.includes(4) ? 'aborted' : 'fail' in verdicts ? 'fail' : isOpen ? 'inconclusive' : 'pass'],
    hasResidue: shards.some(({ part }) => part.hasResidue),
  });
  const own = { verdicts, faults: Object.fromEntries(faults), findings: [...findings.values()], runs, exitCode };
  files.push({
    name: searchFile,
    content: `${JSON.stringify({ ...shards[0]!.part.document, ...own }, undefined, 2)}\n`,
  });
  const told = own.findings.map(
    (one) => `FAIL in ${one.runs.length} of ${runs.length} runs: ${one.reason}\n  again: ${one.again}`,
  );
  return { summary: [...told, verdictsOf(verdicts)].join('\n'), files, exitCode };
}
