import { type Condition, QUEUES, type Queue, type Signal } from '@qflow/adapters';
import { code, page, table } from './markdown.ts';

const queues: readonly Queue[] = Object.values(QUEUES);

function wordsOf({ options, isDefault }: Condition): string {
  const names = options.map(code).join(' or ');
  if (options.length === 0) return isDefault ? 'yes' : 'no';
  return isDefault ? `unless ${names} is 0` : `with ${names}`;
}

const listOf = ({ signals, afterException }: Queue, meaning: Signal['means']): string =>
  signals
    .filter(({ means }) => means === meaning)
    .map(({ written, needs }) => code(written) + (needs && !afterException.isDefault ? ` with ${code(needs)}` : ''))
    .join(', ');

export const queuesPage = (): string =>
  page(
    '# Queues',
    'This page is printed from the descriptions that the adapters follow when they run [your tasks](../entries.md#test-a-task-or-a-command). Our own tests check each delivery below against a real worker on Redis.',
    '## How a test calls a task',
    table(
      ['queue', 'the test may'],
      queues.map(({ title, calledBy }) => [title, calledBy]),
    ),
    '## When a task comes again',
    table(
      ['queue', 'after a crash of its worker', 'after an exception', 'under the same id, in'],
      queues.map((one) => [one.title, wordsOf(one.afterCrash), wordsOf(one.afterException), code(one.id)]),
    ),
    'A retry comes once the other run of a race, or the fault, is over. The tool does not wait for its delay, and stops after 25 deliveries. The two runs of a race are two messages, each with its own id. They share an id that the test has chosen for Celery, RQ or BullMQ, and that of a task of Django.',
    "With `acks_late` alone, Celery repeats a task when the whole worker dies. Add `reject_on_worker_lost` for the death of one child process. The tool's crash stands for the first. Django's tasks have no worker of their own, so their row holds for the backend `django-tasks-rq`.",
    'A processor of BullMQ that a test calls itself shows no options. The tool then assumes that its job comes again after a crash and after an exception.',
    '## What a task can tell its queue',
    table(
      ['queue', 'later', 'skipped', 'refused', 'refused for good'],
      queues
        .filter(({ signals }) => signals.length > 0)
        .map((one) => [one.title, ...(['later', 'skipped', 'refused', 'final'] as const).map((of) => listOf(one, of))]),
    ),
    [
      '- **Later:** the message comes again, as long as it has retries left.',
      "- **Skipped:** the worker drops the message, and records no failure. That counts as a return, so a task that skips after an error has lost its work. So does Celery's `Reject(requeue=True)` without `acks_late`.",
      '- **Refused:** the task fails on purpose, which counts like a 409. Its queue retries it as after any exception.',
      '- **Refused for good:** the same, without any retry.',
    ].join('\n'),
    'A task may also put its work off by enqueuing itself. The tool takes that for "later", unless the task does so in a plain run too. It does not recognize such a copy in BullMQ, nor one that RQ or Dramatiq send to a real broker.',
    "Huey's `lock_task` in Redis never expires by default. A fault can then leave it taken, so that each later run is refused, and that is a finding.",
  );
