import type { Socket } from 'node:net';
import type { Connection, Stream } from '@libp2p/interface';

// libp2p hands each message through three streams, with their buffers and events: Yamux, Noise and TCP. While none of them holds
// anything, a small message can pass them all. It is the same on the wire, and both ways count nonces and windows in libp2p's fields.

interface Held {
  readonly byteLength: number;
}

/** What these streams have in common. */
interface Layer {
  readonly readStatus: string;
  readonly writeStatus: string;
  readonly readBuffer: Held;
  readonly writeBuffer: Held;
  readonly writableNeedsDrain: boolean;
  onData(bytes: Uint8Array): void;
  abort(reason: Error): void;
}

interface TcpLayer extends Layer {
  readonly socket: Socket;
}

interface NoiseLayer extends Layer {
  readonly stream: TcpLayer;
  readonly decoder: { readonly buffer: Held };
  readonly handshake: {
    encrypt(plain: Uint8Array): Uint8Array;
    decrypt(sealed: Uint8Array, into: Uint8Array): Uint8Array;
  };
}

interface YamuxLayer extends Layer {
  readonly streamId: number;
  readonly state: number;
  recvWindowCapacity: number;
  sendWindowCapacity: number;
  sendWindowUpdate(): void;
}

interface Muxer {
  readonly maConn: NoiseLayer;
  readonly decoder: { readonly buffer: Held };
}

/** Noise: a length (2 bytes), then what is sealed, with its tag. */
const [lengthBytes, tagBytes] = [2, 16];
/** Yamux: version, type and flags (4 bytes, all zero for plain data), stream (4), length (4). */
const headBytes = 12;
/** Yamux's state of a stream that both ends have opened. */
const established = 3;
/** With larger ones the layers are a small part of the work, and the socket may ask for a pause. */
const smallBytes = 8 * 1024;

/**
 * Has `receive` told of all that comes on a stream, and gives back how to send on it.
 * @param receive must not throw
 */
export function shortCut(
  connection: Connection,
  stream: Stream,
  receive: (bytes: Uint8Array) => void,
): (bytes: Uint8Array) => boolean {
  const { muxer } = connection as unknown as { readonly muxer: Muxer };
  const yamux = stream as unknown as YamuxLayer;
  const noise = muxer.maConn;
  const tcp = noise.stream;
  // The link watches for silence. libp2p's own timer would be set anew with each read and write.
  tcp.socket.setTimeout(0);

  const isClearToSend = (bytes: number): boolean =>
    bytes <= Math.min(smallBytes, yamux.sendWindowCapacity) &&
    yamux.state === established &&
    takesAtOnce(yamux) &&
    takesAtOnce(noise) &&
    takesAtOnce(tcp) &&
    tcp.socket.writableLength === 0;

  function send(bytes: Uint8Array): void {
    const frame = Buffer.allocUnsafe(headBytes + bytes.length);
    frame.writeUInt32BE(0, 0);
    frame.writeUInt32BE(yamux.streamId, 4);
    frame.writeUInt32BE(bytes.length, 8);
    frame.set(bytes, headBytes);
    const message = Buffer.allocUnsafe(lengthBytes + frame.length + tagBytes);
    message.writeUInt16BE(frame.length + tagBytes, 0);
    message.set(noise.handshake.encrypt(frame), lengthBytes);
    yamux.sendWindowCapacity -= bytes.length;
    tcp.socket.write(message);
  }

  const isPlainData = (frame: Buffer): boolean =>
    frame.length > headBytes &&
    frame.readUInt32BE(0) === 0 &&
    frame.readUInt32BE(4) === yamux.streamId &&
    frame.readUInt32BE(8) === frame.length - headBytes &&
    frame.length - headBytes <= yamux.recvWindowCapacity;

  function open(sealed: Buffer): void {
    const plain = noise.handshake.decrypt(sealed, sealed.subarray(0, -tagBytes));
    const frame = Buffer.from(plain.buffer, plain.byteOffset, plain.length);
    if (muxer.decoder.buffer.byteLength > 0 || !givesAtOnce(noise) || !givesAtOnce(yamux) || !isPlainData(frame)) {
      noise.onData(frame);
      return;
    }
    yamux.recvWindowCapacity -= frame.length - headBytes;
    receive(frame.subarray(headBytes));
    yamux.sendWindowUpdate();
  }

  const longWay = tcp.onData.bind(tcp);
  tcp.onData = (piece) => {
    let rest = piece as Buffer;
    try {
      while (rest.length > lengthBytes && givesAtOnce(tcp) && noise.decoder.buffer.byteLength === 0) {
        const end = lengthBytes + rest.readUInt16BE(0);
        if (end > rest.length || end <= lengthBytes + tagBytes) break;
        open(rest.subarray(lengthBytes, end));
        rest = rest.subarray(end);
      }
    } catch (error) {
      noise.abort(error as Error);
      return;
    }
    longWay(rest);
  };
  stream.addEventListener('message', ({ data }) => receive(data.subarray()));

  return (bytes) => {
    if (!isClearToSend(bytes.length)) {
      return stream.send(bytes);
    }
    send(bytes);
    return true;
  };
}

const takesAtOnce = (layer: Layer): boolean =>
  layer.writeStatus === 'writable' && !layer.writableNeedsDrain && layer.writeBuffer.byteLength === 0;

const givesAtOnce = (layer: Layer): boolean => layer.readStatus === 'readable' && layer.readBuffer.byteLength === 0;
