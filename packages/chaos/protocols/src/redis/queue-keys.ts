/** Keys that only a queue library would choose. */
const distinctive = [
  /^\{?(bull|bq)\}?:.+:./,
  /^(rq|arq|asynq|resque|dramatiq|sidekiq):\D/,
  /^huey\.\w+\./,
  /^(celery-task(set)?-meta-|celeryev\.|chord-unlock-|_kombu\.binding\.)|\.celery\.pidbox/,
  // Sidekiq and Laravel.
  /^stat:(processed|failed)(:[\d-]+)?$/,
  /(^|database[_-])queues:[^:\d][^:]*(:(notify|reserved|delayed))?$/,
];
const ofKombu = /^(celery|unacked|unacked_index|unacked_mutex)$/;
const ofSidekiq =
  /^(queues|queue:.+|schedule|retry|dead|processes|process_cleanup|[jh]\|.+|.+:\d+:[\da-f]{12}(:work(ers)?)?)$/;

/**
 * Tells the keys of queue libraries. A plain name, such as `schedule`, counts only beside the keys that its library always makes.
 * @param types the type of each key of one database
 */
export function queueKeysAmong(types: ReadonlyMap<string, string>): (key: string) => boolean {
  const keys = [...types.keys()];
  const hasKombu = keys.some((key) => key.startsWith('_kombu.binding.'));
  const hasSidekiq = types.get('queues') === 'set' || types.has('stat:processed');
  // BullMQ takes any prefix.
  const prefixes = keys
    .filter((key) => key.endsWith(':events') && types.get(key) === 'stream')
    .map((key) => key.slice(0, -'events'.length))
    .filter((prefix) => types.get(`${prefix}meta`) === 'hash' && types.has(`${prefix}id`));
  return (key) =>
    distinctive.some((pattern) => pattern.test(key)) ||
    prefixes.some((prefix) => key.startsWith(prefix)) ||
    // Two control characters separate a queue from its priority.
    (hasKombu && (ofKombu.test(key) || types.has(`_kombu.binding.${key.split('\x06\x16')[0]}`))) ||
    (hasSidekiq && ofSidekiq.test(key));
}
