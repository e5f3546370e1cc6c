import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

/** The resolver that Docker gives each container. */
const ENGINE = { address: '127.0.0.11', port: 53 };
const ANSWER_WITHIN_MS = 5_000;
const HEADER_BYTES = 12;
const ID_BYTES = 2;
const MOST_ANSWERS = 1_024;

/** `forward` asks the engine's resolver, `replay` repeats its first answer, and `deny` says that the name does not exist. */
export type Treatment = 'forward' | 'replay' | 'deny';

/** The name in a query, and the response that it does not exist (RFC 1035, section 4.1). */
export function denial(query: Buffer): { readonly host: string; readonly response: Buffer } | undefined {
  const labels: string[] = [];
  let at = HEADER_BYTES;
  for (let length = query[at]; length; length = query[at]) {
    labels.push(query.toString('latin1', at + 1, at + 1 + length));
    at += 1 + length;
  }
  // The type and the class follow the empty label.
  if (at + 5 > query.length) return undefined;
  const header = Buffer.from([query[0]!, query[1]!, 0x81, 0x83, 0, 1, 0, 0, 0, 0, 0, 0]);
  const response = Buffer.concat([header, query.subarray(HEADER_BYTES, at + 5)]);
  return { host: labels.join('.').toLowerCase(), response };
}

/** Answers the lookups that a project's own resolver has passed on. */
export class NameServer {
  /** By the question. */
  readonly #answers = new Map<string, { readonly host: string; readonly response: Buffer }>();

  async listen(port: number, treat: (from: string, host: string) => Treatment): Promise<void> {
    const socket = createSocket('udp4', async (query, caller) => {
      const denied = denial(query);
      if (denied === undefined || caller.port === 0) return;
      const question = denied.response.toString('hex', HEADER_BYTES);
      const treatment = treat(caller.address, denied.host);
      let response = treatment === 'replay' ? this.#answers.get(question)?.response : undefined;
      if (treatment === 'forward') response = await askEngine(query);
      if (response !== undefined && !this.#answers.has(question) && this.#answers.size < MOST_ANSWERS)
        this.#answers.set(question, { host: denied.host, response });
      const parts = [query.subarray(0, ID_BYTES), (response ?? denied.response).subarray(ID_BYTES)];
      socket.send(parts, caller.port, caller.address, () => undefined);
    });
    await once(socket.bind(port), 'listening');
  }

  /** The name whose answer has had this IPv4 address. A record ends with the length 4 and those four bytes. */
  nameOf(address: string): string | undefined {
    const end = Buffer.from([0, 4, ...address.split('.').map(Number)]);
    return [...this.#answers.values()].find(({ response }) => response.includes(end, HEADER_BYTES))?.host;
  }
}

async function askEngine(query: Buffer): Promise<Buffer | undefined> {
  const socket = createSocket('udp4');
  socket.send(query, ENGINE.port, ENGINE.address);
  const answered = once(socket, 'message').then(([response]) => response as Buffer);
  const late = sleep(ANSWER_WITHIN_MS, undefined);
  return Promise.race([answered.catch(() => undefined), late]).finally(() => socket.close());
}
