import { join, resolve } from 'node:path';
import {
  argumentsOfRerun,
  type ChaosTestResults,
  findingsOf,
  Misuse,
  type Occurrence,
  printRerun,
  selectionOf,
  unitsOf,
} from '@qflow/core';
import { detailsOf, findingsOfRun, historyOfGroup, otherBugsBeside, repeatsOfGroup } from '@qflow/report';
import { readHistory, readResult, runsCompared } from '@qflow/runner/results';

/** One run of `again`. */
export interface Stage {
  readonly words: readonly string[];
  /** As a user would type it. */
  readonly line: string;
}

/** All that `again` knows about a finding. */
export interface Known {
  readonly id: string;
  readonly ofCase?: Stage;
  readonly ofPaths: readonly Stage[];
  /** The tests that have failed before the fix. */
  readonly failedTests: readonly string[];
  /** The ids of the findings that have failed before the fix, at other lines and without the same fix. */
  readonly otherBugs: readonly string[];
  /** The paths of the finding, each with its endpoint. */
  readonly paths: readonly {
    readonly name: string;
    readonly id?: string | undefined;
    readonly effect?: string | undefined;
  }[];
}

export function* resultsIn(directories: readonly string[]): Iterable<ChaosTestResults> {
  for (const directory of directories) {
    const result = readResult(join(directory, 'result.json'));
    if (result !== undefined) yield result;
  }
}

function pathsOf({ check, detail }: Occurrence): Known['paths'] {
  const seen = findingsOf(check).flatMap(({ seenIn = [] }) => seenIn);
  const units = (detail.endpoints ?? []).flatMap(unitsOf);
  return units.filter(({ name, id }) => seen.some(({ endpoint, path }) => endpoint === name && path === id));
}

/**
 * From the last result that has the finding, and the earlier ones. So a run that has passed since hides none.
 * Gives the reason where none has it. @param id or its beginning @throws Misuse
 */
export function storedFinding(id: string, folder: string, workingDirectory: string): Known | Misuse {
  const { runs } = readHistory(resolve(workingDirectory, folder), runsCompared);
  if (runs.length === 0) return new Misuse('--in', `no run was kept in ${folder}; name another directory with --in`);
  const directories = [...new Set(runs.map((run) => run.directory).reverse())];
  for (const [place, directory] of directories.entries()) {
    const path = join(directory, 'result.json');
    const result = readResult(path);
    const found = result ? findingsOfRun(result).filter((finding) => finding.id.startsWith(id)) : [];
    if (found.length > 1)
      throw new Misuse(id, `several findings begin with "${id}"; name one of ${found.map((one) => one.id).join(', ')}`);
    const [finding] = found;
    if (finding === undefined) continue;
    const [shown] = finding.occurrences;
    if (shown.detail.rerun === undefined) throw new Misuse(id, `${path} has no command that repeats ${id}`);
    const { occurrences, first } = historyOfGroup(finding.id, resultsIn(directories.slice(place)));
    const [ofCase, ...ofPaths] = [
      { rerun: shown.detail.rerun, selection: selectionOf(shown) },
      ...repeatsOfGroup(occurrences),
    ].map(({ rerun, selection }) => ({
      words: argumentsOfRerun(rerun, selection),
      line: printRerun(rerun, selection),
    }));
    return {
      id: finding.id,
      ofCase: ofCase!,
      ofPaths: ofPaths.filter(({ line }) => line !== ofCase!.line),
      // A later result may be that of a wrong fix.
      failedTests: detailsOf(first!).flatMap(({ tests }) => tests?.failed ?? []),
      otherBugs: otherBugsBeside(finding.id, first!),
      paths: pathsOf(shown),
    };
  }
  return new Misuse(id, `no result in ${folder} has the finding "${id}"; the summary of a run prints each id`);
}
