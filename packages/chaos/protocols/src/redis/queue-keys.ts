import type { Reply } from './client.ts';

/** The namespaces and the keys that only a queue library would choose. */
const distinctive = [
  /^\{?bull\}?:.+:./,
  /^\{?bq\}?:.+:(id|jobs|waiting|active|succeeded|failed|stalling|stallBlock|delayed)$/,
  /^(rq|arq|asynq|resque|dramatiq|sidekiq):\D/,
  /^huey\.\w+\./,
  /^(celery-task(set)?-meta-|celeryev\.|chord-unlock-|_kombu\.binding\.)|\.celery\.pidbox/,
];
const ofKombu = /^(celery|unacked|unacked_index|unacked_mutex)$/;
const ofSidekiq =
  /^(queues|queue:.+|schedule|retry|dead|processes|process_cleanup|[jh]\|.+|.+:\d+:[\da-f]{12}(:work(ers)?)?|stat:(processed|failed)(:[\d-]+)?)$/;
const ofLaravel = /(^|[_:-])queues:./;

/** Sidekiq gives each job a `jid`, and names each process by its host, its pid and six random bytes. */
const sidekiqMember = /"jid":"[\da-f]{24}"|^[^:]+:\d+:[\da-f]{12}$/;
/** A worker that reserves a job writes its fields in another order. */
const laravelJob = /^(?=.*"displayName":)(?=.*"job":)/;

interface Key {
  readonly type: string;
  readonly content: Reply;
}

/**
 * Tells the keys of queue libraries. An application may choose a plain name too, such as `schedule` or `queues:checkout`. So that
 * counts only beside the keys that its library always makes, or with jobs in that library's format.
 * @param all the keys of one database
 */
export function queueKeysAmong(all: ReadonlyMap<string, Key>): (key: string) => boolean {
  const keys = [...all.keys()];
  const typeOf = (key: string) => all.get(key)?.type;
  const firstMemberOf = (key: string): string => {
    const content = all.get(key)?.content;
    return Array.isArray(content) ? String(content[0]) : '';
  };
  const hasKombu = keys.some((key) => key.startsWith('_kombu.binding.'));
  const hasSidekiq = keys.some((key) => ofSidekiq.test(key) && sidekiqMember.test(firstMemberOf(key)));
  // BullMQ takes any prefix.
  const prefixes = keys
    .filter((key) => key.endsWith(':events') && typeOf(key) === 'stream')
    .map((key) => key.slice(0, -'events'.length))
    .filter((prefix) => typeOf(`${prefix}meta`) === 'hash' && all.has(`${prefix}id`));
  /** Laravel wakes its workers by a list beside the queue, which has a 1 for each job. */
  const isOfLaravel = (key: string): boolean =>
    ofLaravel.test(key) && (key.endsWith(':notify') ? firstMemberOf(key) === '1' : laravelJob.test(firstMemberOf(key)));
  return (key) =>
    distinctive.some((pattern) => pattern.test(key)) ||
    prefixes.some((prefix) => key.startsWith(prefix)) ||
    // Two control characters separate a queue from its priority.
    (hasKombu && (ofKombu.test(key) || all.has(`_kombu.binding.${key.split('\x06\x16')[0]}`))) ||
    (hasSidekiq && ofSidekiq.test(key)) ||
    isOfLaravel(key);
}
