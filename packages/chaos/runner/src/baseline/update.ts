import { existsSync, readFileSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type ChaosTestResults, namesBehind, WHOLE_TRAFFIC } from '@qflow/core';
import { type AcceptEntry, acceptancesOf, endpointsOfFindings, findingsOfRun, untestedOf } from '@qflow/report';
import { type Document, isSeq, parseDocument, type YAMLMap, type YAMLSeq } from 'yaml';
import { decode } from '../configuration/document.ts';
import { Unwritten } from '../results/run-directory.ts';
import { baselineOf } from './read.ts';
import { updateUntested } from './untested.ts';

const HEADING =
  ' Known findings of Qflow Chaos. "--update-baseline" rewrites this list, and keeps each "why" and "until".';

/** Adds the findings of a run, and removes the entries that it has shown to be fixed. Returns a line that says so. @throws Misuse, Unwritten */
export function updateBaseline(file: string, result: ChaosTestResults, workingDirectory: string): string {
  // The file may have been edited during the run.
  const { entries } = baselineOf(file, true, workingDirectory)!;
  const given = resolve(workingDirectory, file);
  const path = existsSync(given) ? realpathSync(given) : given;
  const wanted = entriesAfter(entries, result);
  replace(path, rewritten(existsSync(path) ? decode(readFileSync(path)) : '', entries, wanted, result));
  const { length } = baselineOf(file, true, workingDirectory)!.untested;
  const kept = entries.filter(({ finding }) => wanted.has(finding!)).length;
  return `Baseline file ${file}: ${wanted.size - kept} added, ${kept} kept, ${entries.length - kept} removed${length === 0 ? '' : `; untested endpoints: ${length}`}`;
}

type Wanted = ReadonlyMap<
  string,
  { readonly title?: string; readonly experiments: readonly string[]; readonly endpoints?: readonly string[] }
>;

function entriesAfter(entries: readonly AcceptEntry[], result: ChaosTestResults): Wanted {
  const open = new Map(entries.map((entry) => [entry.finding!, untestedOf(entry, result)]));
  const untested = entries
    .filter(({ finding, experiments = [] }) => experiments.length === 0 || open.get(finding!)!.length > 0)
    .map(({ finding }) => [finding!, { experiments: open.get(finding!)! }] as const);
  // A copy in the baseline file would outlast an entry of `accept` and its `until`.
  const ofConfiguration = acceptancesOf(result).filter(({ file }) => file === undefined);
  const isCovered = (id: string, experiment: string): boolean =>
    ofConfiguration.some(({ hides, experiments }) => hides.includes(id) && experiments.includes(experiment));
  const found = findingsOfRun(result)
    .filter(({ id, check }) => open.has(id) || check !== WHOLE_TRAFFIC)
    .filter(({ id, experiments }) => open.has(id) || !experiments.every((name) => isCovered(id, name)))
    .map(({ id, title, experiments, occurrences }) => {
      const unsure = open.get(id) ?? [];
      const earlier = entries.find(({ finding }) => finding === id && unsure.length > 0)?.endpoints ?? [];
      const endpoints = [...endpointsOfFindings(occurrences.map(({ check }) => check)), ...earlier];
      return [id, { title, experiments: [...experiments.flatMap(namesBehind), ...unsure], endpoints }] as const;
    });
  return new Map([...untested, ...found]);
}

/** Edits the document in place, so that the comments of its entries stay. */
function rewritten(text: string, entries: readonly AcceptEntry[], wanted: Wanted, result: ChaosTestResults): string {
  const document: Document = parseDocument(text);
  if (!isSeq(document.get('findings'))) {
    document.contents = document.createNode({ findings: [] });
    document.commentBefore ??= HEADING;
  }
  const list = document.get('findings') as YAMLSeq<YAMLMap>;
  const nodes = new Map(entries.map(({ finding }, place) => [finding, list.items[place]!]));
  // The parser gives the comment above the first entry to the list.
  if (list.items[0] !== undefined && list.commentBefore) {
    list.items[0].commentBefore = list.commentBefore;
    list.commentBefore = null;
  }
  list.flow = wanted.size === 0;
  list.items = [...wanted.keys()].sort().map((finding) => {
    const { title, experiments, endpoints = [] } = wanted.get(finding)!;
    const node: YAMLMap = nodes.get(finding) ?? document.createNode({ finding });
    if (title !== undefined) node.set('title', title);
    node.set('experiments', document.createNode([...new Set(experiments)].sort(), { flow: true }));
    if (endpoints.length > 0)
      node.set('endpoints', document.createNode([...new Set(endpoints)].sort(), { flow: true }));
    return node;
  });
  updateUntested(document, result);
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}

/** A full disk or a kill leaves the old file whole. */
function replace(path: string, text: string): void {
  const part = `${path}.${process.pid}.part`;
  try {
    writeFileSync(part, text, { flush: true });
    renameSync(part, path);
  } catch (thrown) {
    rmSync(part, { force: true });
    throw new Unwritten(path, thrown);
  }
}
