import { type CallStep, hasCall, type Step } from '../cases/steps.ts';
import { type Call, isAmong, keyOf, mainTableOf } from '../instruments/trace/call.ts';
import { deadlockIn, faultedLane, isRace, type Occurrence } from './occurrence.ts';
import { stoppingTableIn } from './second-effect.ts';
import { namedCallsOf } from './timing-calls.ts';
import { conditionOf } from './traits.ts';
import { locksRows, releasedLockIn, writesBesideTransaction } from './transactions.ts';
import { harmfulFailureIn, writesAny, wrongRowsIn } from './wrong-rows.ts';

/** One of the few calls that explain a finding. */
export interface Decisive {
  readonly step: CallStep;
  /** Its part in the finding, as a sentence. */
  readonly remark: string;
  readonly isCheck: boolean;
}

type Candidate = readonly [step: CallStep | undefined, remark: (step: Step) => string, isCheck?: true];

/** The first is the place to change: the check that has lost a race, or the write outside the transaction. */
export function decisiveCalls(occurrence: Occurrence): readonly Decisive[] {
  const { violation, steps } = occurrence;
  if (violation.rule === 'unsorted-locks') {
    const step = steps.filter(hasCall).find(({ call }) => keyOf(call) === keyOf(violation.lock))!;
    return [{ step, remark: 'Each pass locks a further row here.', isCheck: false }];
  }
  if (violation.rule === 'pool-deadlock') {
    const step = steps.filter(hasCall).find(({ call }) => call.id === violation.second?.id);
    const remark = 'This call waits for a second connection, while its request holds the first.';
    if (step !== undefined) return [{ step, remark, isCheck: false }];
  }
  const named = namedCallsOf(occurrence);
  if (named !== undefined) return named.map(([step, remark]) => ({ step, remark, isCheck: false }));
  const candidates = isRace(occurrence) ? ofRace(occurrence) : ofFault(occurrence);
  return candidates.flatMap(([step, remark, isCheck = false], place) =>
    step === undefined || candidates.findIndex(([other]) => other === step) < place
      ? []
      : { step, remark: remark(step), isCheck },
  );
}

function aroundFault(occurrence: Occurrence) {
  const { steps } = occurrence;
  const faultAt = Math.max(
    0,
    steps.findIndex(({ kind }) => kind === 'fault'),
  );
  const before = steps.slice(0, faultAt).filter(hasCall);
  const faulted = before.findLast(({ lane }) => lane === faultedLane(occurrence));
  return { before, faulted, fault: steps[faultAt], after: steps.slice(faultAt).filter(hasCall) };
}

/** The tables that a call writes, without change logs and stamps. */
function dataWrittenBy({ writes }: Call, { subject }: Occurrence): readonly string[] {
  const { logs = [], stamps = [] } = subject?.noise ?? {};
  const data = writes.filter((table) => !isAmong(table, logs));
  return data.filter((table) => !stamps.some((one) => isAmong(one.table, [table])));
}

/** The write among these steps that has most to do with the damage. @param tables those of the check */
function writeAmong(
  steps: readonly CallStep[],
  occurrence: Occurrence,
  tables: readonly string[] = [],
): CallStep | undefined {
  const damage = wrongRowsIn(occurrence);
  const writes = steps.filter(({ call }) => call.kind === 'write' && !call.isEmpty);
  return (
    writes.find(({ call }) => writesAny(call, damage)) ??
    // The row of a call to another service is named by its shape.
    writes.find(({ call }) => damage.some(({ table }) => table === call.shape)) ??
    writes.findLast(({ call }) => call.writes.some((table) => isAmong(table, tables))) ??
    writes.find(({ call }) => dataWrittenBy(call, occurrence).length > 0) ??
    writes[0]
  );
}

/** The write of the same request that acts on a read. */
export function writeAfter(read: CallStep, occurrence: Occurrence): CallStep | undefined {
  const steps = occurrence.steps.filter(hasCall);
  const later = steps.slice(steps.indexOf(read) + 1).filter(({ lane }) => lane === read.lane);
  return writeAmong(later, occurrence, read.call.touches);
}

const own = (step: Step): string => (step.lane === 0 ? 'A' : 'B');
const other = (step: Step): string => (step.lane === 0 ? 'B' : 'A');

/** The calls of a request that writes outside its own transaction or lock. */
function ofBrokenTransaction(occurrence: Occurrence): readonly Candidate[] {
  const beside = writesBesideTransaction(occurrence);
  if (beside.length > 0)
    return [
      ...beside.map((one): Candidate => [one, (step) => `${own(step)} writes here, outside its open transaction.`]),
      [harmfulFailureIn(occurrence), (step) => `${own(step)} fails here.`],
    ];
  const released = releasedLockIn(occurrence);
  if (released === undefined) return [];
  const { lock, release, write } = released;
  return [
    [lock, (step) => `${own(step)} locks here.`, true],
    [release, (step) => `${own(step)} releases its lock here.`],
    [write, (step) => `${own(step)} writes here, without that lock.`],
  ];
}

function ofRace(occurrence: Occurrence): readonly Candidate[] {
  const steps = occurrence.steps.filter(hasCall);
  const { faulted, after } = aroundFault(occurrence);
  const damage = wrongRowsIn(occurrence);
  const failed = harmfulFailureIn(occurrence);
  const lastWrite = steps.findLast(({ call }) => call.isDurable && writesAny(call, damage));
  const suspect = (failed ?? lastWrite)?.lane ?? faultedLane(occurrence);
  // After the release both requests run, so the trace may have their last writes in either order.
  const check =
    occurrence.staleRead ?? checkIn(occurrence, suspect) ?? (failed ? undefined : checkIn(occurrence, 1 - suspect));
  const loser = check?.lane ?? suspect;
  const tables = (check ?? faulted)?.call?.touches;
  const isOfLoser = ({ lane }: Step): boolean => lane === loser;
  const writes = (step: Step): string => `${own(step)} writes here.`;
  const broken = ofBrokenTransaction(occurrence);
  const causes: readonly Candidate[] = [
    ...deadlockIn(occurrence).map(
      (one): Candidate => [one, (step) => `${own(step)} waits here for a lock of ${other(step)}.`],
    ),
    ...broken,
    [check, (step) => `${own(step)} reads here, before ${other(step)} has written.`, true],
    [failed, (step) => `${own(step)} fails here.`],
  ];
  if (broken.length > 0) return causes;
  return [
    ...causes,
    [failed ? undefined : writeAmong(after.filter(isOfLoser), occurrence, tables), writes],
    [check ? undefined : faulted, (step) => `${own(step)} pauses after this call, while ${other(step)} runs.`],
    [
      after.find(
        (step) => isOfLoser(step) && step.call.kind === 'write' && step.call.isEmpty && writesAny(step.call, damage),
      ),
      (step) => `The write of ${own(step)} finds no row here.`,
    ],
    [
      writeAmong(
        steps.filter((step) => !isOfLoser(step)),
        occurrence,
        tables,
      ),
      writes,
    ],
  ];
}

/** The read on which the loser of a race has acted, although the other request was about to change its result. */
function checkIn(occurrence: Occurrence, loser: number): CallStep | undefined {
  const { violation } = occurrence;
  const steps = occurrence.steps.filter(hasCall);
  const commits = steps.filter(({ lane, call }) => lane !== loser && call.isDurable);
  const isOvertaken = (step: CallStep, table: string): boolean =>
    commits.some((commit) => steps.indexOf(commit) > steps.indexOf(step) && isAmong(table, commit.call.writes));
  const all = steps.filter(({ lane, call }) => lane === loser && call.kind === 'read');
  // A request that has locked a row goes by that read, which is never stale.
  const locked = all.flatMap(({ call }) => (locksRows(call) ? call.touches : []));
  const reads = all.filter(({ call }) => !isAmong(mainTableOf(call), locked));
  const failed = harmfulFailureIn(occurrence)?.call;
  const stopping = stoppingTableIn(occurrence);
  const likeliestFirst = [
    failed?.writes ?? [],
    stopping === undefined ? [] : [stopping],
    violation.rule === 'both-accepted' ? conditionOf(occurrence, loser).slice(0, 1) : [],
    wrongRowsIn(occurrence).map(({ table }) => table),
    commits.flatMap(({ call }) => dataWrittenBy(call, occurrence)),
  ];
  // A save overwrites a row with the values that it has fetched, and a test for existence fetches none.
  const overwritten =
    violation.rule === 'both-accepted' ? [] : wrongRowsIn(occurrence).filter(({ kind }) => kind === 'changed');
  const isSourceOfSave = ({ call }: CallStep): boolean =>
    overwritten.some(({ table }) => isAmong(table, call.touches)) && !call.shape.startsWith('select ? ');
  for (const tables of likeliestFirst) {
    const stale = reads.filter((step) =>
      tables.some((one) => isAmong(one, step.call.touches) && isOvertaken(step, one)),
    );
    // A join touches many tables, and is mostly about its first.
    const direct = stale.filter(({ call }) => isAmong(mainTableOf(call), tables));
    // The look for a key that turns out to be taken has found nothing. A later list of the table may be empty too.
    const lookup = failed?.error === 'duplicate' ? direct.find(({ call }) => call.isEmpty) : undefined;
    const found = lookup ?? direct.findLast(isSourceOfSave) ?? direct.at(-1) ?? stale.at(-1);
    if (found !== undefined) return found;
  }
  return undefined;
}

function ofFault(occurrence: Occurrence): readonly Candidate[] {
  const { violation, steps, requests } = occurrence;
  const { before, faulted, fault, after } = aroundFault(occurrence);
  // Some applications begin each request with CREATE TABLE IF NOT EXISTS.
  const commits = before.filter(
    ({ call }) => call.isDurable && (requests === undefined || !/^create /.test(call.shape)),
  );
  const earlier = commits.filter((step) => step !== faulted);
  const left = 'left' in violation ? violation.left.map(({ fact }) => ({ table: fact.subject })) : [];
  const commit =
    commits.findLast(({ call }) => writesAny(call, left) && dataWrittenBy(call, occurrence).length > 0) ??
    earlier.findLast(({ call }) => dataWrittenBy(call, occurrence).length > 0);
  const stays = commit && writeOf(commit, occurrence);
  const code = steps.find(({ reply }) => reply)?.reply?.code;
  const end = occurrence.requests?.[0]?.lacksResponse
    ? `the call ${code === 200 ? 'returns' : 'fails'}`
    : `the client gets ${code || 'no response'}`;
  const response = code === undefined ? '' : `, and ${end}`;
  const ofFaulted: Candidate = [faulted, () => `Here ${fault?.text}${response}.`];
  const ofStays: Candidate = [stays, () => 'This write is committed, and stays.'];
  const isOutside = (step: CallStep | undefined): boolean => step?.call.kind === 'write' && !step.call.isInTransaction;
  const staysFirst = left.length > 0 && (isOutside(stays) || !isOutside(faulted) || commit === faulted);
  return [
    ...(staysFirst && stays !== faulted ? [ofStays, ofFaulted] : [ofFaulted, ofStays]),
    [writeAmong(after, occurrence, faulted?.call?.touches), () => 'This write follows.'],
  ];
}

/** One line often commits for every request, whereas the last write of its transaction has a line of its own. */
function writeOf(durable: CallStep, occurrence: Occurrence): CallStep {
  const steps = occurrence.steps.filter(hasCall);
  const tables = dataWrittenBy(durable.call, occurrence);
  const isOwn = ({ call }: CallStep): boolean =>
    call.kind === 'write' && call.writes.some((one) => tables.includes(one));
  return steps.slice(0, steps.indexOf(durable) + 1).findLast(isOwn) ?? durable;
}
