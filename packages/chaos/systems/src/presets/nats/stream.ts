import { setTimeout as sleep } from 'node:timers/promises';
import type { Cause } from '@qflow/core';
import type { NatsConnection, NatsError, StoredMsg } from 'nats';
import type { ServerSettings } from '../../database/settings.ts';
import { DriverError } from '../../database/traits.ts';

const STREAM = 'chaos';
/** The run enforces the timeout of a request. */
const NO_TIMEOUT_MS = 3_600_000;
/** Without a leader nobody responds, and an observation has half a second. */
const LEADER_WITHIN_MS = 400;
/** Hundreds of requests at once overflow the queue of the server's API. */
const READS_AT_ONCE = 32;
const NO_MESSAGE_FOUND = 10_037;

const causes = new Map<unknown, Cause>([
  ['TIMEOUT', 'timeout'],
  ['CONNECTION_TIMEOUT', 'timeout'],
  ['CONNECTION_REFUSED', 'refused'],
  ['CONNECTION_CLOSED', 'reset'],
  ['DISCONNECT', 'reset'],
]);

/** The server's errors have codes like those of HTTP: 503 where no stream responds. */
export const causeOf = ({ code }: { readonly [field: string]: unknown }): Cause | undefined =>
  /^\d{3}$/.test(String(code)) ? 'status' : causes.get(code);

const subjectOf = (key: string): string => `${STREAM}.${key}`;
const streams = async (nats: NatsConnection, timeout = 5_000) =>
  (await nats.jetstreamManager({ checkAPI: false, timeout })).streams;

export async function createStream(nats: NatsConnection, settings: ServerSettings): Promise<void> {
  const { config } = await (await streams(nats, 2_000)).add({ ...settings, name: STREAM, subjects: [subjectOf('>')] });
  // The server drops a setting that it does not know. It also omits some that are zero or false.
  const unknown = Object.keys(settings).find((name) => settings[name] && !(name in config));
  if (unknown !== undefined) throw new Error(`this server has no stream setting "${unknown}"`);
}

export async function publish(nats: NatsConnection, key: string, message: string, hasId: boolean): Promise<void> {
  const id = hasId ? { msgID: `${key} ${message}` } : {};
  // `retries` counts the first attempt.
  const options = { ...id, timeout: NO_TIMEOUT_MS, retries: 1 };
  await nats.jetstream().publish(subjectOf(key), message, options);
}

/** All stored messages of a key, in the order of the stream, as its leader has them. */
export async function messages(nats: NatsConnection, key: string): Promise<string[]> {
  const api = await streams(nats);
  const { state, cluster } = await api.info(STREAM);
  if (cluster?.replicas !== undefined && !cluster.leader) throw new DriverError('the stream has no leader', 'status');
  const get = (seq: number) =>
    api.getMessage(STREAM, { seq }).catch((error: NatsError) => {
      if (error.api_error?.err_code === NO_MESSAGE_FOUND) return null;
      throw error;
    });
  const stored: (StoredMsg | null)[] = [];
  for (let from = Math.max(1, state.first_seq); from <= state.last_seq; from += READS_AT_ONCE) {
    const length = Math.min(READS_AT_ONCE, state.last_seq - from + 1);
    stored.push(...(await Promise.all(Array.from({ length }, (_, offset) => get(from + offset)))));
  }
  return stored.flatMap((message) => (message?.subject === subjectOf(key) ? [message.string()] : []));
}

export async function leaderOf(nats: NatsConnection): Promise<string | undefined> {
  const api = await streams(nats, LEADER_WITHIN_MS);
  return (await api.info(STREAM).catch(() => undefined))?.cluster?.leader;
}

/** The leader picks its successor itself. */
export async function stepDown(nats: NatsConnection): Promise<void> {
  await nats.request(`$JS.API.STREAM.LEADER.STEPDOWN.${STREAM}`, '', { timeout: 2_000 });
  // The response comes before the election.
  await sleep(1_000);
}
