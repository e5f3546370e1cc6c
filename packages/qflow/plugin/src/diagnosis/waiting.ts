import { type HistoryEvent, isFaultEvent, isNodeEvent, type NodeEvent } from '@qflow/checkers';
import { field } from '../checks/field.ts';

const nameOf = (index: unknown): string => `n${Number(index) + 1}`;

/** A pair of events opens and closes each of these states. */
const states: readonly (readonly [opens: readonly string[], closes: string, words: (event: NodeEvent) => string])[] = [
  [['seat-lost'], '', () => 'is no member any more'],
  [['storage-failed'], 'storage-recovered', (one) => `waits for its disk (${field(one, 'code')})`],
  [['quorum-lost'], 'quorum-reached', () => 'waits for links to a quorum'],
  [['sync-started', 'sync-planned', 'sync-resumed', 'chunk', 'sync-abandoned'], 'sync-finished', syncing],
];

function syncing(report: NodeEvent): string {
  const from = field(report, 'peer') === undefined ? '' : ` from ${nameOf(field(report, 'peer'))}`;
  if (report.event === 'sync-started') return `waits for the manifest of snapshot ${field(report, 'height')}${from}`;
  if (report.event === 'sync-abandoned') return `waits for another snapshot (${field(report, 'reason')})`;
  return `waits for snapshot pieces${from} (has ${field(report, 'index') ?? field(report, 'have')} of ${field(report, 'of')})`;
}

/** The events of each node since its last start; null while it is down. */
export function incarnations(events: readonly HistoryEvent[]): ReadonlyMap<string, readonly NodeEvent[] | null> {
  const nodes = new Map<string, NodeEvent[] | null>();
  for (const event of events) {
    if (isFaultEvent(event) && (event.f === 'processes.kill' || event.f === 'processes.terminate')) {
      nodes.set((event.value as { readonly node: string }).node, null);
    } else if (isNodeEvent(event)) {
      const haltsAtStart = event.event === 'halted' && !nodes.get(event.node);
      if (event.event === 'started' || haltsAtStart) nodes.set(event.node, []);
      nodes.get(event.node)?.push(event);
    }
  }
  return new Map([...nodes].sort(([one], [other]) => one.length - other.length || (one < other ? -1 : 1)));
}

/** The state of one node's consensus, from the events of its incarnation. */
export function waitOf(reports: readonly NodeEvent[] | null): string {
  if (reports === null) return 'is down';
  if (reports[0]?.event === 'halted') return 'halted while it replayed its disk';
  const last = (...names: readonly string[]) => reports.findLast(({ event }) => names.includes(event));
  const [started, final, entered] = [reports[0]!, last('started', 'finalized')!, last('started', 'view-entered')!];
  const epoch = field(last('epoch-begun', 'started')!, 'epoch');
  const place = `at height ${field(final, 'height')}${epoch === undefined ? '' : ` of epoch ${epoch}`}`;
  if (last('halted') !== undefined) return `${place}, has halted`;

  const waits = states.flatMap(([opens, closes, words]) => {
    const report = last(...opens, closes);
    return report === undefined || report.event === closes ? [] : [words(report)];
  });
  const catchUp = last('catch-up');
  if (waits.length === 0 && catchUp !== undefined && catchUp.index > final.index) {
    waits.push(`waits for the blocks up to view ${field(catchUp, 'to')} from ${nameOf(field(catchUp, 'peer'))}`);
  }
  const voting = last('observing', 'voting');
  if (voting === undefined ? field(started, 'condition') === 'observing' : voting.event === 'observing') {
    const untilView = (voting && field(voting, 'untilView')) ?? null;
    waits.push(
      `lost its votes, and waits for ${untilView === null ? 'a quorum to report its views' : `a view after ${untilView}`}`,
    );
  }
  if (last('epoch-closed', 'epoch-begun')?.event === 'epoch-closed') waits.push('waits for the next epoch');
  if (waits.length === 0) waits.push(inView(reports, entered));

  const since = reports.filter(({ index }) => index > final.index);
  const views = since.filter(({ event }) => event === 'view-entered').length;
  if (views > 2) waits.push(`went through ${views} views without a final block, up to ${field(entered, 'view')}`);
  const refused = since.findLast(({ event }) => event === 'bad-message');
  if (refused !== undefined)
    waits.push(`last refused from ${nameOf(field(refused, 'from'))}: ${field(refused, 'reason')}`);
  return [place, ...waits].join(', ');
}

function inView(reports: readonly NodeEvent[], entered: NodeEvent): string {
  const view = field(entered, 'view');
  const led = field(entered, 'leader') === undefined ? '' : ` (leader ${nameOf(field(entered, 'leader'))})`;
  const votes = reports
    .filter((one) => one.event === 'vote' && field(one, 'view') === view)
    .map((one) => field(one, 'kind'));
  return votes.length === 0
    ? `waits for a request or proposal in view ${view}${led}`
    : `voted to ${[...new Set(votes)].join(' and ')} view ${view}${led} and waits for a quorum of votes`;
}

const progress: Readonly<Record<string, (report: NodeEvent) => string>> = {
  'execution-started': () => 'saw its start and ran no step',
  'execution-paused': () => 'saw it paused',
  'execution-resumed': () => 'saw it resumed and ran no step since',
  'execution-ended': (one) => `saw it end as ${field(one, 'status')}`,
  'leg-committed': (one) => `committed leg ${field(one, 'leg')} and ran no step since`,
  'retry-waiting': (one) => `waits for attempt ${field(one, 'attempt')} of step ${field(one, 'step')}`,
  'step-started': (one) => `waits for the sandbox to end step ${field(one, 'step')}`,
  attested: (one) =>
    `signed leg ${field(one, 'leg')} (${field(one, 'claim')} ${field(one, 'digest')}) and waits for matching signatures`,
  'leg-sent': (one) => `waits for the ledger to commit leg ${field(one, 'leg')}`,
};

/** The state of one execution at one node. */
export function executionAt(reports: readonly NodeEvent[] | null, execution: string): string {
  if (reports === null) return 'is down';
  const last = reports.findLast((one) => Object.hasOwn(progress, one.event) && field(one, 'execution') === execution);
  return last === undefined ? 'did nothing for it since its restart' : progress[last.event]!(last);
}

/** An execution at which a node began a leg that it never saw committed. */
export function unfinishedExecution(nodes: ReturnType<typeof incarnations>): string | undefined {
  const reports = [...nodes.values()].flatMap((own) => own ?? []).filter(({ event }) => Object.hasOwn(progress, event));
  const ended = new Set(
    reports.filter(({ event }) => event === 'execution-ended').map((one) => field(one, 'execution')),
  );
  const latest = new Map(
    reports.toSorted((one, other) => one.time - other.time).map((one) => [field(one, 'execution'), one.event]),
  );
  const open = [...latest].find(
    ([execution, event]) => !ended.has(execution) && ['step-started', 'attested', 'leg-sent'].includes(event),
  );
  return open && String(open[0]);
}

export function blockTrouble(reports: readonly NodeEvent[] | null): string {
  const last = reports?.findLast(({ event }) => ['block-damaged', 'block-lost', 'bad-block'].includes(event));
  return last === undefined ? 'no damage reported' : `last reported ${last.event} for ${field(last, 'cid')}`;
}
