import { type Markup, markup } from '@qflow/report';
import type { Schedule } from '@qflow/runner/schedules';
import { localTime } from '../schedules/calendar.ts';
import { describeChoice, describeTiming } from '../schedules/describe.ts';
import type { Service } from '../serve/service.ts';

export function stateBadge({ store }: Service): Markup {
  const badge = (tone: string, text: string) => markup`<span class="verdict ${tone}">● ${text}</span>`;
  const [run] = store.unfinished;
  if (run === undefined) return store.halt === null ? badge('untested', 'Idle') : badge('fail', 'Halted');
  if (run.status === 'queued') return badge('untested', 'Waiting for another run');
  return run.abortedBy === null ? badge('running', 'Running') : badge('aborted', 'Stopping');
}

/** The halt, the schedules that a failure has paused, a run that has no report to explain it, and the queue. */
export function notices({ store, setup, archive }: Service): Markup {
  const notice = (tone: string, title: string, text: string, action: Markup) =>
    markup`<div class="notice ${tone}"><span><b>${title}</b> ${text}</span>${action}</div>`;
  const { halt, pauses, unfinished } = store;
  const failed = setup.schedules.flatMap(({ name }) => pauses.get(name) ?? []).filter(({ run }) => run !== undefined);
  const queued = unfinished.filter(({ status }) => status === 'queued');
  const last = [...store.runs.values()].at(-1);
  const hasNoResult =
    last?.status === 'finished' &&
    last.verdict !== 'pass' &&
    !last.abortedBy &&
    !last.schedule &&
    !archive.fileOf(last, 'report.html');
  return markup`${[
    halt === null
      ? ''
      : notice('fail', 'All runs are halted.', `${halt.by}: ${halt.reason}`, button('resume', 'Resume runs')),
    failed.map(({ schedule, reason }) =>
      notice(
        'inconclusive',
        `The schedule ${schedule} is paused.`,
        reason,
        button(`schedules/${schedule}/resume`, 'Resume'),
      ),
    ),
    hasNoResult ? notice('inconclusive', 'The last run has no result:', last.reason ?? '', markup``) : '',
    queued.map(({ id, experiments, startedBy }) =>
      notice('untested', 'Queued:', `${experiments.join(', ')}, by ${startedBy}`, button(`runs/${id}/abort`, 'Cancel')),
    ),
  ]}`;
}

const button = (path: string, label: string): Markup => markup`<button data-post="${path}">${label}</button>`;

export function startForm({ setup: { experiments, target, title = target } }: Service): Markup {
  const checked = experiments.length === 1 ? 'checked' : '';
  const choices = experiments.map(
    ({
      name,
      question,
    }) => markup`<label class="item"><input type="checkbox" name="experiment" value="${name}" ${checked}>
<span><b>${name}</b><small>${question}</small></span></label>`,
  );
  return markup`<h2>Experiments</h2><div class="choices">${choices}</div>
<div class="actions"><small>A run injects faults into ${title}.</small>
<button type="button" data-select-all>Select all</button><button id="go" class="primary">Start run</button></div>`;
}

export function nextRuns(service: Service): Markup {
  const order = (schedule: Schedule) => service.scheduler.nextOf(schedule) ?? Number.MAX_VALUE;
  const rows = service.setup.schedules
    .toSorted((one, other) => order(one) - order(other))
    .map((one) => scheduleRow(one, service));
  const none = markup`<p class="quiet">The configuration file has no <code>schedules</code>.</p>`;
  return markup`<h2>Next runs</h2>${rows.length > 0 ? rows : none}`;
}

function scheduleRow(schedule: Schedule, { store, scheduler }: Service): Markup {
  const { name, timeZone, experiments, pick = 'all' } = schedule;
  const [pause, nextMs] = [store.pauses.get(name), scheduler.nextOf(schedule)];
  const time = nextMs === null ? 'no further time' : localTime(nextMs, timeZone);
  const [when, action] =
    pause === undefined
      ? [time, markup`<button data-post="schedules/${name}/pause">Pause</button>`]
      : [
          markup`<span class="verdict inconclusive">paused by ${pause.by}</span>`,
          button(`schedules/${name}/resume`, 'Resume'),
        ];
  const choice = experiments.length > 4 ? `${pick} of ${experiments.length} experiments` : describeChoice(schedule);
  return markup`<div class="item"><span><b>${name}</b> · ${when}
<small>${describeTiming(schedule)}</small><small>${choice}</small></span>${action}</div>`;
}
