import { onSource } from '../hooks/esm.ts';
import { type Called, callPlainly } from './call-site.ts';
import { offerWithoutResponse } from './functions.ts';
import { offer } from './offer.ts';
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
  function process(own: unknown) {
    const job = new queue.Job(queue, name, own, options, 'qflow-chaos');
    // Redis does not hold this job.
    const ignore = async () => undefined;
    return worker.processFn(Object.assign(job, { updateProgress: ignore, updateData: ignore, log: ignore }));
  }
  const call = { kind: 'task', name: `${queue.name}:${name}`, isRedelivered: true } as const;
  const offered = offerWithoutResponse(call, data, { callee: process, self: undefined, args: [data] });
  return offer({ ...offered, mayWait: site.isAwaited, proceed: () => callPlainly(called) });
}
