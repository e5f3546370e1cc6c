import { basename, join } from 'node:path';
import { type ChaosVerdict, exitCodeOf, groupBy } from '@qflow/core';
import type { FoundShard, SeedsPart } from '@qflow/runner';
import { sum } from 'es-toolkit/math';
import { replayOf } from '../runs/with-module.ts';
import { printed, printedRegressions } from './print.ts';
import { replayLine } from './saved.ts';
import { commonestFirst, worstFirst } from './tally.ts';

type Shard = FoundShard<SeedsPart>;
type Group = SeedsPart['document']['notPassed'][number];

/** Sums up the shards of a range or a search, with `seeds.json` as the last file. @param out the directory of the files, as commands are to name it */
export function mergeSeeds(shards: readonly Shard[], incomplete: readonly string[], out: string) {
  const documents = shards.map(({ part }) => part.document);
  const counted = (key: 'verdicts' | 'suffered' | 'marks') => addedUp(documents.map((document) => document[key]));
  const [verdicts, suffered, marks] = [counted('verdicts'), commonestFirst(counted('suffered')), counted('marks')];
  const runs = sum(documents.map((document) => document.runs));
  const notPassed = joined(shards.flatMap((shard) => groupsOf(shard, out)));
  const regressions = documents[0]!.regressions && documents.flatMap((document) => document.regressions ?? []);
  const exitCode = exitCodeOf({
    verdicts: [
      ...verdicts.keys(),
      ...incomplete.map(() => 'inconclusive'),
      ...(regressions ?? []).map(() => 'fail'),
    ] as ChaosVerdict[],
    hasResidue: shards.some(({ part }) => part.hasResidue),
    strict: shards[0]!.run.strict,
  });
  // The fingerprint of a range is the XOR over its runs.
  const fingerprint = documents.reduce((all, document) => all ^ BigInt(`0x${document.fingerprint}`), 0n);
  const document = {
    ...documents[0],
    shard: undefined,
    ...(incomplete.length > 0 && { incomplete }),
    runs,
    virtualMs: sum(documents.map(({ virtualMs }) => virtualMs)),
    fingerprint: fingerprint.toString(16).padStart(16, '0'),
    verdicts: Object.fromEntries(verdicts),
    notPassed,
    regressions,
    suffered: Object.fromEntries(suffered),
    marks: Object.fromEntries(marks),
    exitCode,
  };

  const compared = runs - sum(shards.map(({ part }) => part.uncompared));
  const journals = shards.flatMap((shard) =>
    Object.entries(shard.part.files).map(([name, content]) => ({ name: mergedName(shard, name), content })),
  );
  return {
    summary: printed(document) + (regressions ? printedRegressions(regressions, compared, []) : ''),
    files: [...journals, { name: 'seeds.json', content: `${JSON.stringify(document, undefined, 2)}\n` }],
    exitCode,
  };
}

function addedUp(records: readonly Readonly<Record<string, number>>[]): ReadonlyMap<string, number> {
  const totals = new Map<string, number>();
  for (const [name, count] of records.flatMap(Object.entries)) totals.set(name, (totals.get(name) ?? 0) + count);
  return totals;
}

/** Two shards of a search may use one name. */
const mergedName = ({ index }: Shard, file: string): string => join('failures', `shard-${index}`, basename(file));

/** Their journals and replay commands lead into the merged directory. */
function groupsOf(shard: Shard, out: string): readonly Group[] {
  return shard.part.document.notPassed.map(({ file, shrunk, ...group }) => {
    const replayFor = (journal: string): string => replayOf(join(out, mergedName(shard, journal)), group.flags ?? '');
    return {
      ...group,
      ...(file && { file: mergedName(shard, file), replay: group.replaysFile ? replayFor(file) : group.replay }),
      ...(shrunk && {
        shrunk: {
          ...shrunk,
          file: mergedName(shard, shrunk.file),
          lines: shrunk.lines.with(-1, replayLine(replayFor(shrunk.file), shrunk.comparison)),
        },
      }),
    };
  });
}

/** One group for each cause, with its smallest seed. */
function joined(groups: readonly Group[]): readonly Group[] {
  const inOrder = groups.toSorted((one, other) => one.firstSeed - other.firstSeed);
  const byCause = groupBy(inOrder, ({ experiment, verdict, cause }) => `${experiment} ${verdict} ${cause}`);
  return worstFirst([...byCause.values()].map((same) => ({ ...same[0], count: sum(same.map(({ count }) => count)) })));
}
