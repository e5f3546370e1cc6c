import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { hostClock, serve, until } from '@qflow/host/child';

// One end of every probe, in the network namespace of its node. Messages are datagrams, so that each packet shows for itself;
// a connection to each other end shows what is broken. All ends share the machine's monotonic clock.

const port = 7_900;
/** What fits into one packet with its headers, so that a large message goes in as many as TCP would take. */
const pieceBytes = 1_400;
/** `u32 probe, u32 sequence, u32 pieces, u32 piece, f64 sentMs`. */
const headerBytes = 24;
const warmingMessages = 20;

const nowMs = (): number => Number(process.hrtime.bigint()) / 1e6;
const { sleep } = hostClock;

interface Sending {
  readonly probe: number;
  readonly to: readonly string[];
  readonly count: number;
  readonly everyMs: number;
  readonly bytes: number;
}

/** The messages from one address. */
interface Arrived {
  readonly from: string;
  readonly delaysMs: readonly number[];
  readonly doubled: number;
  /** How many came after one that was sent later. */
  readonly overtaken: number;
}

interface Message {
  readonly pieces: Set<number>;
  doubled: number;
  isOvertaken: boolean;
  delayMs: number | null;
}

/** By probe, by sender, by sequence. */
const kept = new Map<number, Map<string, Map<number, Message>>>();
let wake: () => void = () => undefined;

const socket = createSocket('udp4');
socket.on('message', (bytes, { address }) => {
  const probe = kept.get(bytes.readUInt32LE(0));
  if (probe === undefined || bytes.length < headerBytes) {
    return;
  }
  const sequence = bytes.readUInt32LE(4);
  const piece = bytes.readUInt32LE(12);
  const from = probe.get(address) ?? new Map<number, Message>();
  probe.set(address, from);
  const message = from.get(sequence) ?? { pieces: new Set(), doubled: 0, isOvertaken: false, delayMs: null };
  from.set(sequence, message);
  if (message.pieces.has(piece)) {
    message.doubled += 1;
  }
  message.pieces.add(piece);
  if (message.delayMs === null && message.pieces.size === bytes.readUInt32LE(8)) {
    message.isOvertaken = [...from].some(([later, { delayMs }]) => later > sequence && delayMs !== null);
    message.delayMs = nowMs() - bytes.readDoubleLE(16);
    wake();
  }
});
socket.on('error', () => undefined);

async function send({ probe, to, count, everyMs, bytes }: Sending) {
  const pieces = Math.max(1, Math.ceil(bytes / pieceBytes));
  // To everybody at once, they would wait for each other in the switch: they are spread over the time to the next, where it is long.
  const apartMs = count > 1 ? everyMs / to.length : 0;
  for (let sequence = 0; sequence < count; sequence += 1) {
    for (const address of to) {
      const sentMs = nowMs();
      for (let piece = 0; piece < pieces; piece += 1) {
        const body = Buffer.alloc(Math.max(headerBytes, Math.min(pieceBytes, bytes - piece * pieceBytes)));
        for (const [place, value] of [probe, sequence, pieces, piece].entries()) {
          body.writeUInt32LE(value, 4 * place);
        }
        body.writeDoubleLE(sentMs, 16);
        // What cannot be sent has not arrived.
        socket.send(body, port, address, () => undefined);
      }
      if (apartMs >= 1) {
        await sleep(apartMs);
      }
    }
    if (sequence + 1 < count && apartMs < 1) {
      await sleep(everyMs);
    }
  }
}

const arrivedOf = (probe: number): readonly Arrived[] =>
  [...(kept.get(probe) ?? [])].map(([from, messages]) => ({
    from,
    delaysMs: [...messages.values()].flatMap(({ delayMs }) => (delayMs === null ? [] : [delayMs])),
    doubled: [...messages.values()].reduce((sum, { doubled }) => sum + doubled, 0),
    overtaken: [...messages.values()].filter(({ isOvertaken }) => isOvertaken).length,
  }));

/** Resolves at once when `messages` have come in all, else after `withinMs`. */
async function collect(probe: number, messages: number, withinMs: number) {
  const untilMs = nowMs() + withinMs;
  const whole = (): boolean => arrivedOf(probe).reduce((sum, { delaysMs }) => sum + delaysMs.length, 0) >= messages;
  while (!whole() && nowMs() < untilMs) {
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, Math.max(1, untilMs - nowMs()));
      wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
  const arrived = arrivedOf(probe);
  kept.delete(probe);
  return arrived;
}

interface Connection {
  readonly socket: Socket;
  isOpen: boolean;
  isBroken: boolean;
}

const connections = new Map<string, Connection>();

/** Says something, so that whoever breaks connections by what they carry has something to break. */
function open(address: string): Connection {
  const connection: Connection = {
    socket: connect({ host: address, port, noDelay: true }),
    isOpen: false,
    isBroken: false,
  };
  connection.socket.on('error', () => undefined);
  connection.socket.once('connect', () => {
    connection.isOpen = true;
    connection.socket.write('.');
    wake();
  });
  connection.socket.once('close', () => {
    connection.isBroken = true;
    wake();
  });
  connections.set(address, connection);
  return connection;
}

/** Makes the connections that are missing. Resolves with the addresses whose connection is broken. */
async function connected(to: readonly string[], withinMs: number) {
  const asked = to.map((address) => {
    const known = connections.get(address);
    const wasBroken = known?.isBroken === true;
    const connection = known === undefined || wasBroken ? open(address) : known;
    if (connection === known) {
      connection.socket.write('.');
    }
    return { address, connection, wasBroken };
  });
  const isSettled = (): boolean => asked.every(({ connection }) => connection.isOpen || connection.isBroken);
  await until(hostClock, isSettled, { withinMs, everyMs: 2 });
  return asked.flatMap(({ address, connection, wasBroken }) => (wasBroken || connection.isBroken ? [address] : []));
}

/** From now on, the messages of this probe are kept. */
const expect = (probe: number): void => void kept.set(probe, new Map());

async function listen(): Promise<void> {
  const server = createServer({ noDelay: true }, (inner) => {
    inner.on('error', () => undefined);
    inner.pipe(inner);
  });
  await once(server.listen(port, '0.0.0.0'), 'listening');
  await once(socket.bind(port, '0.0.0.0'), 'listening');
  // Code that runs for the first time takes milliseconds, which would pass for those of a link.
  expect(0);
  await send({ probe: 0, to: ['127.0.0.1'], count: warmingMessages, everyMs: 1, bytes: 0 });
  await collect(0, warmingMessages, 100);
}

const methods = { listen, expect, send, collect, connect: connected };
export type ProbeEndMethods = typeof methods;

serve(methods);
