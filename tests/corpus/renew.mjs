// Chooses the records of the corpus among those that `collect.mjs` has written. README.md tells how to run it.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';

const corpus = join(import.meta.dirname, '../../packages/chaos/calls/corpus');
const [folder, ...pairs] = process.argv.slice(2);
/** By the source of a bug: that of its twin, where the two have different names. */
const twinNames = new Map(pairs.map((pair) => pair.split('=')));
if (folder === undefined) throw new Error('name the folder that QFLOW_CORPUS has named');

const cases = readdirSync(folder).flatMap((name) =>
  readFileSync(join(folder, name), 'utf8')
    .trim()
    .split('\n')
    .map((line) => ({ ...JSON.parse(line), bytes: line.length })),
);

const smallest = (all) => all.toSorted((one, other) => one.bytes - other.bytes)[0];
const write = (name, content) => writeFileSync(join(corpus, `${name}.json.gz`), gzipSync(JSON.stringify(content)));
/** A verdict begins with the name of its oracle, and its violations follow. */
const hasViolation = ([verdict]) => verdict.includes(' ');

/** The twin is another run of the same source in which no case fails, or ends as the bug's does. It may have no case of this kind at all. */
function twinsOf(bug) {
  const runs = Map.groupBy(
    cases.filter(({ source }) => source === (twinNames.get(bug.source) ?? bug.source)),
    ({ run }) => run,
  );
  const isUnsound = ({ kind, outcome }) => outcome === 'failed' || (kind === bug.kind && outcome === bug.outcome);
  const sound = [...runs.values()].filter((run) => !run.some(isUnsound));
  const own = sound.flat().filter(({ kind, outcome }) => kind === bug.kind && outcome === 'held');
  const twin = smallest(own.filter(({ name }) => name === bug.name)) ?? smallest(own);
  if (sound.length === 0) return [];
  // A failure is worth more than a note, and a twin with a case more than one without.
  const rank = Number(bug.outcome !== 'failed') + 2 * Number(twin === undefined);
  return { bug, twin, bytes: rank * 1e9 + bug.bytes + (twin?.bytes ?? 0) };
}

const bugs = cases.filter(({ source, outcome }) => source && ['failed', 'warned'].includes(outcome));
for (const [kind, all] of Map.groupBy(bugs, (one) => one.kind)) {
  const { bug, twin } = smallest(all.flatMap(twinsOf)) ?? {};
  if (bug === undefined) continue;
  write(kind, {
    source: bug.source,
    bug: bug.looks.filter(hasViolation).map(([, record]) => record),
    twin: twin?.looks.filter((look) => !hasViolation(look)).map(([, record]) => record) ?? [],
  });
}

// One record of each further verdict shows a change to a rule that no pair has.
const others = join(corpus, 'others.json.gz');
const known = existsSync(others) ? JSON.parse(gunzipSync(readFileSync(others))) : {};
const looks = cases.flatMap((one) => one.looks.filter(hasViolation));
for (const [verdict, all] of Map.groupBy(looks, ([name]) => name))
  known[verdict] ??= smallest(all.map(([, record]) => ({ record, bytes: JSON.stringify(record).length }))).record;
write('others', Object.fromEntries(Object.entries(known).sort()));
