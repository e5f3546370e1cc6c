import type { CaseDifference } from '@qflow/core';
import {
  differencesOf,
  isRead,
  isStored,
  type LinePair,
  linesIn,
  type Mismatch,
  mismatchOf,
  pairsIn,
  pathsThatDiffer,
  subjectsOf,
} from '../effects/compare.ts';
import { STATUS } from '../effects/facts.ts';
import type { Excuse } from '../effects/grader.ts';
import type { Line } from '../effects/masks.ts';
import { tableOf } from '../effects/names.ts';
import { isSent } from '../effects/roles.ts';
import { brief, isAmong } from '../trace/point.ts';
import { type Alarm, brokenReadIn, type Compared, type RuleName, type Sender, shownByReads } from './alarm.ts';
import { onlyWarns } from './rules.ts';

const senders: Readonly<Record<Sender, string>> = {
  A: 'A',
  B: 'B',
  request: 'the request',
  read: 'the read',
  retry: 'the retry',
  plain: 'a plain request',
};

const namesOf = (lines: readonly Line[]): string => subjectsOf({ missing: lines, extra: [] });
const missingIn = ({ missing, extra }: Mismatch): string => namesOf(missing.length > 0 ? missing : extra);
const everyRetryGets = (status?: number): string => `every retry gets ${status || 'a broken connection'}`;

function halfDone({ left, mismatch, isLeftToJob }: Alarm<'half-done' | 'half-done-across-systems'>): string {
  const [done, missing] = [namesOf(left), missingIn(mismatch)];
  const rest = missing === done ? 'it is incomplete' : `that of ${missing} is missing`;
  return `the request failed, the change of ${done} stays, and ${isLeftToJob ? 'its job never runs' : rest}`;
}

function failedStart({ error, exchange, mismatch }: Alarm<'broken-start' | 'single-use-command'>): string {
  if (error !== undefined) return `the second attempt fails: ${error}`;
  if (exchange !== undefined) return `after the second attempt a request fails: ${exchange}`;
  return `the second attempt leaves another state of ${subjectsOf(mismatch)}`;
}

function wrongRead({ status, content }: Alarm<'wrong-read' | 'misleading-response'>): string {
  const remarks = { lacking: ', and without data that is stored', other: ', and with other content' };
  return `the read responds with ${status}${content === undefined ? '' : remarks[content]}`;
}

function noRecovery({ sender, status, exchange }: Alarm<'no-recovery'>): string {
  if (sender === 'retry') return everyRetryGets(status);
  if (status !== undefined) return `afterwards ${senders[sender]} gets ${status || 'no response'}`;
  return `afterwards ${senders[sender]} ${exchange === undefined ? 'lacks part of its effect' : `fails: ${exchange}`}`;
}

const bothAccepted = ({ loser, isOtherAccepted, expected, status }: Alarm<'both-accepted' | 'deleted-twice'>): string =>
  `${isOtherAccepted ? 'both were' : `${loser} was`} acknowledged, although one after the other ${loser} ${expected === status ? 'is refused' : `gets ${expected}`}`;

const redelivery = ({ mismatch }: Compared): string => `the second delivery changes ${subjectsOf(mismatch)}`;

const sentences: { readonly [Rule in RuleName]: (alarm: Alarm<Rule>) => string } = {
  'both-accepted': bothAccepted,
  'deleted-twice': bothAccepted,
  'both-won': () =>
    'both got the response of the first, although one after the other the second gets another and changes nothing',
  'no-serial-order': ({ mismatch }) => `no serial order leaves this state of ${subjectsOf(mismatch)}`,
  'stale-read': (alarm, { after, mismatch } = alarm) =>
    shownByReads(alarm).length > 0
      ? `${subjectsOf(mismatch)} shows a state of ${subjectsOf(mismatchOf(shownByReads(alarm)))} that no sound outcome has`
      : {
          race: `the stored data is right, and ${subjectsOf(mismatch)} does not show it`,
          success: `the request was acknowledged and is stored, but ${missingIn(mismatch)} does not show it`,
          failure: `nothing is stored, and yet ${subjectsOf(mismatch)} has changed`,
        }[after],
  'overlapping-jobs': ({ mismatch }) => `the two runs leave another state of ${subjectsOf(mismatch)} than one does`,
  'foreign-read': ({ subject }) => `the read of ${subject} showed another item in place of its own`,
  'stuck-timer': ({ lacking }) => `afterwards the timer never carries out "${brief(lacking)}" again`,
  'paused-timer': ({ lacking }) => `afterwards its own lease keeps the timer from "${brief(lacking)}"`,
  'vanishing-item': () => 'the read got 404 for an item that exists before and after',
  'wrong-read': wrongRead,
  incomplete: ({ mismatch }) => `the request was acknowledged without its whole effect on ${missingIn(mismatch)}`,
  'lost-job': ({ mismatch }) => `the request was acknowledged, and its job never finishes ${missingIn(mismatch)}`,
  'lost-message': ({ mismatch }) =>
    `the request was acknowledged and is stored, but ${missingIn(mismatch)} is never called`,
  'lost-files': ({ files: [first, ...others] }) =>
    `the request failed, and has removed the file ${first}${others.length > 0 ? ` and ${others.length} more` : ''}`,
  'half-done': halfDone,
  'half-done-across-systems': halfDone,
  'refused-but-done': ({ status }) => `the request was refused with ${status}, and has taken effect`,
  doubled: ({ repeats }) => `the request takes effect twice on ${namesOf(repeats)}`,
  'repeated-message': ({ repeats }) => `${namesOf(repeats)} is called twice`,
  'stuck-retry': ({ status, subject, refused }) =>
    status === undefined
      ? `the retry was acknowledged without its whole effect on ${subject}`
      : `${refused ? `${refused} has taken effect, its repeat is refused, and ` : ''}${everyRetryGets(status)}`,
  'blocked-retry': ({ status }) => everyRetryGets(status),
  invariant: ({ summary }) => `the command of "invariant" ${summary}`,
  'open-transaction': ({ last }) => `${last.from} leaves a transaction open on ${last.to}, after "${brief(last)}"`,
  'held-lock': () => 'an advisory lock is never released',
  'endless-key': ({ subject }) => `the key ${subject} stays without its expiry`,
  hang: ({ sender }) => `${senders[sender]} got no response`,
  'no-recovery': noRecovery,
  crash: ({ exit, how }) => `${exit.node} exited by itself: ${how}`,
  'broken-start': failedStart,
  'racing-starts': ({ error, exchange, mismatch }) =>
    error ??
    (exchange === undefined
      ? `no serial order leaves this state of ${subjectsOf(mismatch)}`
      : `afterwards a request fails: ${exchange}`),
  'failed-first-use': ({ sender, status }) =>
    `${senders[sender]} got ${status || 'a broken connection'}, although one after the other both succeed`,
  'single-use-command': failedStart,
  'late-job': ({ mismatch }) => `a job leaves ${subjectsOf(mismatch)} as in no serial order`,
  'minor-difference': ({ mismatch }) => `no sound outcome has this state of ${subjectsOf(mismatch)}`,
  'error-in-race': ({ sender, status }) => `${senders[sender]} got ${status || 'a broken connection'}`,
  'response-in-race': () => 'the stored data is right, and no serial order gives these responses',
  'misleading-response': (alarm) =>
    alarm.sender === 'read' ? wrongRead(alarm) : `the client got ${alarm.status}, which blames its request`,
  'failed-job': ({ left }) => `its job ends as failed, and the change of ${namesOf(left)} stays`,
  redelivery,
  'possible-redelivery': redelivery,
  'event-order': ({ mismatch }) => `the two leave another state of ${subjectsOf(mismatch)} than in their usual order`,
  'torn-read': () => 'its response has a number that is right neither before nor after that request',
  'mixed-read': () => 'its response mixes the states before and after that request',
  'pool-deadlock': ({ waiting, subject }) =>
    `${waiting} requests each hold a connection to ${subject}, and wait for a second one`,
  'stalled-work': ({ stalled }) => `"${brief(stalled)}" of another request waits until that call ends`,
  'repeated-run': ({ repeats }) => `${namesOf(repeats)} is called again`,
  'repaired-by-command': ({ failure, command }) => `${sentenceOf(failure)}, until ${command} runs`,
  'gave-up': ({ failure }) => sentenceOf(failure),
  unrepeated: ({ failure, attempts }) => `in one of ${attempts} attempts, ${sentenceOf(failure)}`,
};

/** Follows the attempt's `event` and a colon. */
export function sentenceOf<Rule extends RuleName>(alarm: Alarm<Rule>): string {
  const openings = { retried: 'after a retry, ', afterwards: 'afterwards ' };
  const written = ofErrorPath(alarm as Alarm);
  const broken = alarm.rule === 'no-recovery' ? undefined : brokenReadIn(alarm as Alarm);
  return [
    `${alarm.when === undefined ? '' : openings[alarm.when]}${sentences[alarm.rule](alarm)}`,
    ...(written.length > 0 ? [`its error path has written ${subjectsOf(mismatchOf(written))}`] : []),
    ...(broken ? [`afterwards ${broken.name} gets ${broken.status || 'no response'}`] : []),
  ].join('; ');
}

/** Such a row may be a job that repairs the rest later, which only the reader can tell. */
const ofErrorPath = ({ rule, effect }: Alarm): readonly LinePair[] =>
  rule === 'minor-difference' || effect?.after === 'race'
    ? []
    : (effect?.differences.minor.flatMap(({ pair, excuse }) =>
        excuse === 'error-path' && isStored(pair) ? [pair] : [],
      ) ?? []);

export function differencesIn(alarm: Alarm): readonly CaseDifference[] {
  if (alarm.rule === 'unrepeated' || alarm.rule === 'repaired-by-command') return differencesIn(alarm.failure);
  const ofState =
    alarm.mismatch === undefined
      ? []
      : differencesOf(mismatchOf([...pairsIn(alarm.mismatch), ...shownByReads(alarm), ...ofErrorPath(alarm)]));
  if (!('loser' in alarm) || alarm.expected === alarm.status) return ofState;
  const { loser, expected, status } = alarm;
  return [{ subject: `the response to ${loser}`, expected: String(expected), found: String(status) }, ...ofState];
}

const excuses: Readonly<Record<Excuse, string>> = {
  refusal: 'a refused request makes this change too',
  retry: 'a retry gives exactly the sound state',
  'unseen-by-reads': 'the reads query this data, and show no difference',
  'each-process': 'each new process makes this call again',
  gap: 'the failed request left nothing, and its retry only got other numbers',
  expires: 'the key expires, and no read shows a difference',
  'other-store': 'no transaction spans both stores, and no read shows a difference',
  'error-path': 'only an error path writes this, and no read shows a difference',
  replaced: 'the tests replace its receiver, so its consequence is not known',
  name: 'the name suggests a log, a message or a count of attempts',
};

const quoted = (name: string): string => (/^\w[\w./ -]*$/.test(name) ? name : `'${name.replaceAll("'", "''")}'`);

/** The narrowest names that cover a difference, as a list in YAML. */
function listOf(mismatch: Mismatch): string {
  const names = pairsIn(mismatch).flatMap((pair) => {
    const { fact } = (pair[0] ?? pair[1])!;
    const columns = pathsThatDiffer(...pair)
      .filter((path) => path !== STATUS)
      .map((path) => path.replaceAll('[]', ''));
    if (fact.store === undefined) return columns;
    const isRow = (fact.kind === 'added' || fact.kind === 'removed') && pair.includes(undefined);
    return isRow ? tableOf(fact) : columns.map((column) => `${tableOf(fact)}.${column.split('.')[0]}`);
  });
  const widest = [...new Set(names)].filter((name) => !names.some((other) => name.startsWith(`${other}.`)));
  return `[${widest.map(quoted).join(', ')}]`;
}

/** For a warning, its reason. For a failure that no read shows, the line that would excuse it. @param unsent the tables of recorded reads that are not compared */
export function excuseOf(alarm: Alarm, unsent: readonly string[] = []): string | undefined {
  const { rule, mismatch } = alarm;
  if (rule === 'possible-redelivery')
    return `Only a warning, since this request merely looks like a webhook. If its sender repeats it, add under "target": redelivered: [${quoted(alarm.endpoint)}]`;
  if (rule === 'minor-difference' || rule === 'repeated-message' || rule === 'lost-message')
    return `Only a warning, since ${excuses[rule === 'minor-difference' ? alarm.excuse : 'name']}. To fail on it, add under "target": compare: ${listOf(mismatch)}`;
  if (mismatch === undefined || onlyWarns(rule) || rule === 'both-accepted' || brokenReadIn(alarm)) return undefined;
  const ways = rule === 'half-done' ? [mismatch, { missing: [], extra: alarm.left }] : [mismatch];
  const mayShow = (line: Line): boolean => isRead(line) || isAmong(line.fact.subject, unsent);
  const unread = ways.find((one) => linesIn(one).length > 0 && !linesIn(one).some(mayShow));
  if (unread && linesIn(unread).every(({ fact }) => isSent(fact)))
    return `If this call changes nothing that matters, as a search does, add under "target": ignore: ${listOf(unread)}`;
  return (
    unread &&
    `The reads that were sent do not show this. If it does no harm, add under "target": ignore: ${listOf(unread)}`
  );
}
