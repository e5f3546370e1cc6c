import type { Stream } from '@libp2p/interface';
import { noise } from '@libp2p/noise';
import { tcp } from '@libp2p/tcp';
import { yamux } from '@libp2p/yamux';
import { multiaddr } from '@multiformats/multiaddr';
import { createLibp2p } from 'libp2p';
import { frameBytes, writeFrame } from './framing.ts';
import { privateKeyOf, protocol } from './libp2p-network.ts';
import { breakOff } from './peer-links.ts';

/** A peer with a key of its own, which nobody has to know: for experiments. */
export interface Stranger {
  /**
   * Connects to the port for peers of a node on this machine, and asks for a sign of life as peers do. Resolves with whether the node
   * answers. Rejects when nobody listens there.
   */
  knock(port: number): Promise<boolean>;
}

const answersWithinMs = 2_000;

/** @param seed of its Ed25519 key, 32 bytes */
export async function openStranger(seed: Uint8Array): Promise<Stranger> {
  const node = await createLibp2p({
    privateKey: privateKeyOf(seed),
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux({ enableKeepAlive: false })],
    connectionManager: {
      dialTimeout: answersWithinMs,
      addressDialTimeout: answersWithinMs,
      outboundStreamProtocolNegotiationTimeout: answersWithinMs,
    },
    connectionMonitor: { enabled: false },
  });
  return {
    async knock(port) {
      const connection = await node.dial(multiaddr(`/ip4/127.0.0.1/tcp/${port}`), { force: true });
      try {
        return await answers(await connection.newStream(protocol));
      } catch {
        // Turned away: by libp2p's account the connection was there for a moment.
        return false;
      } finally {
        breakOff(connection, new Error('the stranger has gone'));
      }
    },
  };
}

function answers(stream: Stream): Promise<boolean> {
  const probe = Buffer.alloc(frameBytes(new Uint8Array()));
  writeFrame(probe, 0, 'probe', new Uint8Array());
  return new Promise((resolve) => {
    stream.addEventListener('message', () => resolve(true));
    stream.addEventListener('close', () => resolve(false));
    setTimeout(resolve, answersWithinMs, false);
    stream.send(probe);
  });
}
