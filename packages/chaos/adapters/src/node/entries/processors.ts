import { files } from '../hooks/originals.ts';
import type { Internal } from '../hooks/wrap.ts';

/** The workers of BullMQ that this process has made, with their processors. */
export const workers: Internal[] = [];

const usesBullmq = new Map<string, boolean>();

/** Whether a function that gets an object with `data` is a processor of BullMQ, or stands in the module of one. */
export function isProcessor(callee: object, file: string, job: Internal): boolean {
  if (!usesBullmq.has(file))
    usesBullmq.set(file, files.existsSync(file) && /['"](@nestjs\/)?bullmq['"]/.test(files.readFileSync(file, 'utf8')));
  const isRealJob = typeof job.moveToDelayed === 'function';
  return usesBullmq.get(file)! || isRealJob || workers.some(({ processFn }) => processFn === callee);
}
