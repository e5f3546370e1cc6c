/**
 * Describes each queue, as the source of its worker has it.
 *
 * In a case, an adapter stands in for that worker. It runs a task once, and tells the tool whether the queue would deliver the message
 * again. The adapters and the manual read this table, and tests/adapters/queues proves it against real workers.
 */

/** The settings under which a message comes again. */
export interface Condition {
  /** Any one of them suffices. With none, the default always holds. */
  readonly options: readonly string[];
  readonly isDefault: boolean;
}

/** An exception, or in RQ a result, by which a task speaks to its queue. */
export interface Signal {
  /**
   * `later`: the message comes again. `skipped`: the worker drops it without a trace, as after a return.
   * `refused`: it fails on purpose, and is retried like any exception. `final`: it fails on purpose, and is never retried.
   */
  readonly means: 'later' | 'skipped' | 'refused' | 'final';
  /** As a task writes it. */
  readonly written: string;
  /** The name of its class, in Python with the module. */
  readonly type: string;
  /** An attribute of the exception, with the value that it must have. */
  readonly having?: readonly [attribute: string, value: boolean];
  /** Without this option, the message does not come again. */
  readonly needs?: string;
}

export interface Queue {
  readonly title: string;
  /** The ways in which a test may run a task. */
  readonly calledBy: string;
  /** The worker dies in the middle of a task. */
  readonly afterCrash: Condition;
  readonly afterException: Condition;
  /** The place where a task reads its id. Each delivery of a message has the same. */
  readonly id: string;
  /** The first that fits counts. */
  readonly signals: readonly Signal[];
}

const NEVER: Condition = { options: [], isDefault: false };
const ALWAYS: Condition = { options: [], isDefault: true };
const onlyWith = (...options: readonly string[]): Condition => ({ options, isDefault: false });
const unlessZero = (option: string): Condition => ({ options: [option], isDefault: true });

// celery/worker/request.py. With `acks_late` alone, a message outlasts the death of its whole worker, and not that of one child.
const celery: Queue = {
  title: 'Celery',
  calledBy: 'call the task, `apply` it, or `delay` it eagerly',
  afterCrash: onlyWith('acks_late', 'retry_on_worker_lost'),
  afterException: onlyWith('autoretry_for'),
  id: 'self.request.id',
  signals: [
    { means: 'later', written: 'self.retry()', type: 'celery.exceptions.Retry' },
    {
      means: 'later',
      written: 'Reject(requeue=True)',
      type: 'celery.exceptions.Reject',
      having: ['requeue', true],
      needs: 'acks_late',
    },
    { means: 'skipped', written: 'Ignore', type: 'celery.exceptions.Ignore' },
    { means: 'refused', written: 'Reject(requeue=False)', type: 'celery.exceptions.Reject' },
  ],
};

// rq/worker/base.py
const rq: Queue = {
  title: 'RQ',
  calledBy: 'use a queue with `is_async=False`, or call a function with `@job`',
  afterCrash: onlyWith('retry'),
  afterException: onlyWith('retry'),
  id: 'get_current_job().id',
  signals: [{ means: 'later', written: 'return Retry(max)', type: 'rq.job.Retry' }],
};

// huey/api.py. With `acks`, the message of a dead worker only goes to a queue of dead letters.
const huey: Queue = {
  title: 'Huey',
  calledBy: 'use `immediate`, or `call_local`',
  afterCrash: NEVER,
  afterException: onlyWith('retries'),
  id: 'task.id',
  signals: [
    { means: 'later', written: 'RetryTask', type: 'huey.exceptions.RetryTask' },
    {
      means: 'later',
      written: 'CancelExecution(retry=True)',
      type: 'huey.exceptions.CancelExecution',
      having: ['retry', true],
    },
    { means: 'later', written: 'rate_limit', type: 'huey.exceptions.RateLimitExceeded', having: ['retry', true] },
    {
      means: 'final',
      written: 'CancelExecution(retry=False)',
      type: 'huey.exceptions.CancelExecution',
      having: ['retry', false],
    },
    { means: 'refused', written: 'CancelExecution()', type: 'huey.exceptions.CancelExecution' },
    { means: 'refused', written: 'lock_task', type: 'huey.exceptions.TaskLockedException' },
    { means: 'refused', written: 'rate_limit(retry=False)', type: 'huey.exceptions.RateLimitExceeded' },
  ],
};

// dramatiq/worker.py and dramatiq/middleware/retries.py
const dramatiq: Queue = {
  title: 'Dramatiq',
  calledBy: 'call the actor, or send to a worker in its own process',
  afterCrash: ALWAYS,
  afterException: unlessZero('max_retries'),
  id: 'CurrentMessage.get_current_message().message_id',
  signals: [
    { means: 'later', written: 'Retry', type: 'dramatiq.errors.Retry', needs: 'max_retries' },
    { means: 'later', written: 'RateLimitExceeded', type: 'dramatiq.errors.RateLimitExceeded', needs: 'max_retries' },
    { means: 'skipped', written: 'SkipMessage', type: 'dramatiq.middleware.SkipMessage' },
    // Each actor names its own classes.
    { means: 'final', written: 'throws', type: '' },
  ],
};

// Django has no worker. The backends of `django-tasks` for RQ and for a database both run a task once.
const django: Queue = {
  title: "Django's tasks, `django-tasks`",
  calledBy: '`call` the task, or use the immediate backend',
  afterCrash: NEVER,
  afterException: NEVER,
  id: 'context.task_result.id',
  signals: [],
};

// classes/worker.js and classes/job.js
const bullmq: Queue = {
  title: 'BullMQ',
  calledBy: 'call the processor, or add a job for a worker in its own process',
  afterCrash: unlessZero('maxStalledCount'),
  afterException: onlyWith('attempts'),
  id: 'job.id',
  signals: [
    { means: 'later', written: 'DelayedError', type: 'DelayedError' },
    { means: 'later', written: 'WaitingError', type: 'WaitingError' },
    { means: 'later', written: 'RateLimitError', type: 'RateLimitError' },
    { means: 'final', written: 'UnrecoverableError', type: 'UnrecoverableError' },
  ],
};

export const QUEUES = { celery, rq, huey, dramatiq, django, bullmq } as const;
