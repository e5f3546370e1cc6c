import { HEADERS } from '../../contract.ts';
import { onSource } from '../hooks/esm.ts';
import { copyOf } from './arguments.ts';
import { type Called, callPlainly } from './call-site.ts';
import { Message, outlastsCrash } from './deliveries.ts';
import { failureOf, withoutResponse } from './functions.ts';
import { type Offer, offer } from './offer.ts';
import { workers } from './processors.ts';

const MOST_WORKERS = 100;

export function hookBullmq(): void {
  const url = /\/node_modules\/bullmq\/dist\/\w+\/classes\/worker\.js$/;
  onSource({ url, find: /this\.processFn = processor;/, put: '$& HOOK(this);' }, (_, worker) => {
    workers.unshift(worker);
    workers.length = Math.min(workers.length, MOST_WORKERS);
  });
}

/**
 * Offers the job that a test adds for a worker of its own process. The test would go on beside a pause in that worker, so it pauses
 * here, and the cases call the processor themselves.
 */
export function callAdd(called: Called): unknown {
  const { self: queue, args, site } = called;
  const worker = queue.Job && workers.find(({ name, closing }) => name === queue.name && !closing);
  if (!worker) return callPlainly(called);
  const [name, data, options] = args;
  const call = {
    kind: 'task',
    name: `${queue.name}:${name}`,
    isRedelivered: outlastsCrash(worker),
    hasKnownQueue: true,
  } as const;
  function prepare(): ReturnType<Offer['prepare']> {
    const [own, opts] = copyOf([data, { ...queue.jobsOpts, ...options }]);
    const messages = new Map<string, Message>();
    return async ({ headers }) => {
      const id = String(headers[HEADERS.message]);
      // A test that chooses the id may have stored it for the job.
      const newJob = (stored: unknown) => new queue.Job(queue, name, stored, opts, opts.jobId ?? id);
      if (!messages.has(id)) messages.set(id, new Message(worker, own, newJob));
      return messages.get(id)!.deliver().catch(failureOf);
    };
  }
  return offer({
    ...withoutResponse(call, data),
    prepare,
    mayWait: site.isAwaited,
    proceed: () => callPlainly(called),
  });
}
