import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import type { Connection, Stream } from '@libp2p/interface';
import { noise } from '@libp2p/noise';
import { tcp } from '@libp2p/tcp';
import { yamux } from '@libp2p/yamux';
import { multiaddr } from '@multiformats/multiaddr';
import { createLibp2p } from 'libp2p';
import { expect, onTestFinished, test } from 'vitest';
import { shortCut } from './short-cut.ts';
import { sparingNoise } from './sparing-noise.ts';
import { grantSparingly } from './sparing-windows.ts';

const protocol = '/test/1';

async function peer(encrypter: typeof sparingNoise | typeof noise) {
  const node = await createLibp2p({
    addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
    transports: [tcp()],
    connectionEncrypters: [encrypter()],
    streamMuxers: [yamux({ enableKeepAlive: false })],
    connectionMonitor: { enabled: false },
  });
  onTestFinished(() => node.stop());
  return node;
}

/** A stream with the short cut, whose other end is libp2p as it is, and sends back all that it gets. */
async function echoed() {
  const [own, other] = await Promise.all([peer(sparingNoise), peer(noise)]);
  await other.handle(protocol, (stream) => stream.addEventListener('message', ({ data }) => stream.send(data)));
  const port = Number(other.getMultiaddrs()[0]!.getComponents()[1]!.value);
  /** What becomes of each piece on its way back. */
  const wire = { carry: (piece: Buffer): readonly Buffer[] => [piece] };
  const proxy = createServer({ noDelay: true }, (near) => {
    const far = connect({ port, host: '127.0.0.1', noDelay: true }).on('error', () => near.destroy());
    near.on('error', () => far.destroy()).pipe(far);
    far.on('data', async (piece) => {
      far.pause();
      for (const part of wire.carry(piece)) {
        near.write(part);
        await new Promise(setImmediate);
      }
      far.resume();
    });
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void proxy.close());
  await once(proxy, 'listening');

  const address = multiaddr(`/ip4/127.0.0.1/tcp/${(proxy.address() as AddressInfo).port}`);
  const connection: Connection = await own.dial(address);
  const stream: Stream = await connection.newStream(protocol);
  const back: Buffer[] = [];
  const seen = { bytes: 0, byLibp2p: 0 };
  let onBack = (): void => undefined;
  grantSparingly(stream);
  stream.addEventListener('message', () => void seen.byLibp2p++);
  const send = shortCut(connection, stream, (bytes) => {
    back.push(Buffer.from(bytes));
    seen.bytes += bytes.length;
    onBack();
  });
  const untilBack = (bytes: number) =>
    new Promise<Buffer>((resolve) => {
      onBack = () => void (seen.bytes >= bytes && resolve(Buffer.concat(back)));
      onBack();
    });
  return { send, untilBack, seen, wire, connection };
}

/** Each is told from its neighbours by its content. */
const messagesOf = (sizes: readonly number[]): readonly Buffer[] =>
  sizes.map((size, number) => Buffer.alloc(size, number));

test('messages that come whole pass by the streams of libp2p', async () => {
  const { send, untilBack, seen, wire } = await echoed();
  // The other end writes length and content apart.
  let held: Buffer[] = [];
  wire.carry = (piece) => {
    const all = Buffer.concat([...held, piece]);
    let end = 0;
    while (end + 2 <= all.length) end += 2 + all.readUInt16BE(end);
    held = end === all.length ? [] : [all];
    return end === all.length ? [all] : [];
  };
  for (const [number, message] of messagesOf(Array(20).fill(100)).entries()) {
    expect(send(message)).toBe(true);
    await untilBack(100 * (number + 1));
  }

  expect(seen).toEqual({ bytes: 2_000, byLibp2p: 0 });
});

test('small and large messages keep their order, through many windows, however the wire cuts them', async () => {
  const { send, untilBack, wire } = await echoed();
  let pieces = 0;
  wire.carry = (piece) => {
    const at = [piece.length, 1, 2, 17, piece.length - 1][pieces++ % 5]!;
    return [piece.subarray(0, at), piece.subarray(at)].filter(({ length }) => length > 0);
  };
  const sizes = [1, 8_192, 300, 8_193, 5, 70_000, 1_199, 1_200, 8_000];
  const messages = messagesOf(Array.from({ length: 180 }, (_, number) => sizes[number % sizes.length]!));
  let sent = 0;
  for (const [number, message] of messages.entries()) {
    send(message);
    sent += message.length;
    if (number % 7 === 0) await untilBack(sent);
  }

  expect((await untilBack(sent)).equals(Buffer.concat(messages))).toBe(true);
});

test('a message that was changed on the wire ends the connection, and nobody hears of it', async () => {
  const { send, untilBack, seen, wire, connection } = await echoed();
  send(Buffer.from('sound'));
  await untilBack(5);
  // Behind the length, in the first message of each piece.
  wire.carry = (piece) => [piece.length > 3 ? piece.fill(piece[3]! ^ 1, 3, 4) : piece];
  send(Buffer.from('changed'));

  await expect.poll(() => connection.status).not.toBe('open');
  expect(seen.bytes).toBe(5);
});
