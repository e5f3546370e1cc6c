import { type FindingWithEvidence, failsRun } from '@qflow/core';
import { type Group, groupsOf } from '../findings/groups.ts';
import { levelWords, ofCaseIn, statusWords } from '../findings/wording.ts';
import { readable } from '../story/wording.ts';
import { type EntryOptions, fullEntry, shortEntry } from './entry.ts';
import { paintOf } from './paint.ts';
import { reuseLines, storyLines, trailLines } from './story.ts';
import { paragraph, wrap } from './width.ts';

/** Beside the wrong data that cases have shown. */
const MOST_IN_FULL = 3;

/** The gravest causes in full, and a line for each other. A finding that is accepted by its id is only counted. */
export function findingLines(all: readonly FindingWithEvidence[], options: EntryOptions): readonly string[] {
  const { isVerbose, failsFrom } = options;
  const groups = groupsOf(all.filter((one) => isVerbose || one.occurrences[0].check.finding === undefined));
  const open = groups.filter(([{ status }]) => status !== 'accepted');
  const isWrongData = ([first]: Group): boolean => first.level === 'wrong-data' && ofCaseIn(first) !== undefined;
  const isNote = ([first]: Group): boolean => first.level === 'note' && ofCaseIn(first) !== undefined;
  // A warning takes no place from a finding that fails the run.
  const isWarning = ([first]: Group): number => Number(!failsRun(first, failsFrom));
  const others = open
    .filter((one) => !isWrongData(one) && !isNote(one))
    .sort((one, other) => isWarning(one) - isWarning(other));
  const inFull = new Set(isVerbose ? groups : [...open.filter(isWrongData), ...others.slice(0, MOST_IN_FULL)]);
  return groups.flatMap((group, place) => {
    const follows = place > 0 && !inFull.has(group) && !inFull.has(groups[place - 1]!);
    return [...(follows ? [] : ['']), ...linesOf(group, inFull.has(group), options)];
  });
}

function linesOf(group: Group, isInFull: boolean, options: EntryOptions): readonly string[] {
  if (ofCaseIn(group[0]) !== undefined) return (isInFull ? fullEntry : shortEntry)(group, options);
  return (isInFull ? checkInFull : checkInShort)(group[0], options);
}

function checkInShort(finding: FindingWithEvidence, { width, colors }: EntryOptions): readonly string[] {
  const { id, status, check, summary, why, occurrences } = finding;
  const line = `${statusWords[status]} ${occurrences[0].detail.id} ${check}: ${readable(summary)} [${id}] ${why === undefined ? '' : `(why: ${why})`}`;
  return wrap(line, width).map(paintOf(colors)(statusWords[status]));
}

/** A failed check that no case has shown. */
function checkInFull(finding: FindingWithEvidence, { width, colors }: EntryOptions): readonly string[] {
  const { id, status, title, level, summary, cure, why, again } = finding;
  const [{ detail, check }] = finding.occurrences;
  const word = statusWords[status];
  // The line of the verdict names only the first failed check.
  const isFirst = check === detail.checks.find(({ verdict }) => verdict === 'fail');
  const body =
    status === 'new'
      ? [`fail: ${detail.id}${isFirst ? '' : ` ${check.name}: ${readable(summary)}`}`, ...storyLines(detail, check)]
      : [
          `${word} ${detail.id} ${check.name}: ${readable(summary)}`,
          ...trailLines(check).slice(0, 1),
          ...(cure === undefined ? [] : [`cure: ${cure}`]),
        ];
  const end = [...reuseLines(detail), ...(why === undefined ? [] : [`why: ${why}`]), `again: ${again}`];
  return [
    ...wrap(`${levelWords[level]}: ${title} [${id}]`, width).map(paintOf(colors)(word)),
    ...[...body, ...end].flatMap((line) => paragraph(line, width)),
  ];
}
