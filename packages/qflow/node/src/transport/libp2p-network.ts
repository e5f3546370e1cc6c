import { privateKeyFromRaw } from '@libp2p/crypto/keys';
import type { Connection, PeerId, PrivateKey } from '@libp2p/interface';
import { tcp } from '@libp2p/tcp';
import { yamux } from '@libp2p/yamux';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import { soundRules, tally } from '@qflow/engine';
import { type NetworkListener, type NodeIndex, nothingWaits, type Trace } from '@qflow/ports';
import { createLibp2p } from 'libp2p';
import type { NodeConfiguration } from '../configuration/configuration.ts';
import { addressText } from '../configuration/host.ts';
import { publicKeyOfSeed } from '../crypto/identity.ts';
import { systemClock } from '../platform/system-clock.ts';
import { systemRandom } from '../platform/system-random.ts';
import { halfOpenConnections } from './half-open.ts';
import type { SeatedNetwork, SeatedPeer } from './host-network.ts';
import { createOutbox, createSharedOutbox } from './outbox.ts';
import { breakOff, type PeerLinks, peerLinks } from './peer-links.ts';
import { type Redial, redial } from './redial.ts';
import { type FormerMember, removalNotices } from './removal-notices.ts';
import { ipOf, resolveAddresses } from './resolve.ts';
import { sparingNoise } from './sparing-noise.ts';

export const protocol = '/qflow/consensus/2';

/** A dial into silence is given up after this long. */
const dialTimeoutMs = 2_000;

/** A block holds up to 1 MiB of requests, or one that is larger; a message may carry some blocks. */
const messageBytesBeyondRequest = 4 * 1024 * 1024;

/** A service of libp2p's that only tells where it really listens: announced addresses are none. */
interface Listening {
  addresses(): Multiaddr[];
}

/** How this transport differs from the one that ships: for broken nodes. */
export interface TransportRules {
  readonly separatesTraffic: boolean;
  readonly asksForLife: boolean;
  readonly prefersWhoSpeaks: boolean;
}

type Settings = Pick<NodeConfiguration, 'self' | 'identitySeed' | 'p2p' | 'peers' | 'limits' | 'failureDetection'>;

/** What a peer may send before this node has read any of it. */
const streamWindowBytes = 1024 * 1024;

/**
 * Links to all peers over TCP with Noise and Yamux, one connection and one stream a pair, dialled by the lower index.
 * A peer that breaks off or falls silent is reported, and dialled again until it is back. Only the peers of the
 * configuration are let in, and no address is told to anyone.
 *
 * Its watch on silent peers is its own (`link.ts`): libp2p's connection monitor opens a stream for every ping, about
 * 3 ms each, where a frame on the stream that is there costs next to nothing.
 *
 * Rejects with the system's error when it cannot listen.
 * @param emit told of `circuit-opened {peer, failures}`, `circuit-closed {peer, openMs}` and `strangers-refused {connections}`
 */
export async function openNetwork(
  settings: Settings,
  emit: Trace['emit'],
  { separatesTraffic, asksForLife, prefersWhoSpeaks }: TransportRules = soundRules.network,
  formerMembers: () => readonly FormerMember[] = () => [],
): Promise<SeatedNetwork> {
  const { self, p2p, limits, failureDetection } = settings;
  const listenIp = await ipOf(p2p.host);
  const seed = Buffer.from(settings.identitySeed, 'hex');
  const clock = systemClock();
  const random = systemRandom();
  const messageBytes = messageBytesBeyondRequest + limits.requestBytes;
  let peers = configuredPeers(settings.peers);
  const indexOf = (peer: PeerId) => peers.find(({ peerId }) => peerId === peer.toString())?.index;
  const dialsUs = (peer: PeerId) => (indexOf(peer) ?? self) < self;
  const halfOpen = halfOpenConnections(undefined, prefersWhoSpeaks);
  const refused = tally(clock, (connections) => emit('strangers-refused', { connections }));
  const outbox = separatesTraffic ? createOutbox : createSharedOutbox;
  const link = { clock, ...failureDetection, asksForLife, messageBytes, outbox };
  const notices = removalNotices({ self, clock, protocol, link, members: formerMembers, dial: connect });

  const node = await createLibp2p<{ listening: Listening }>({
    privateKey: privateKeyOf(seed),
    addresses: { listen: [`/ip4/${listenIp}/tcp/${p2p.port}`], announceFilter: () => [] },
    transports: [tcp()],
    connectionEncrypters: [sparingNoise()],
    // It widens the window by itself only where it pings, and each update is a frame, encrypted and sent alone.
    streamMuxers: [yamux({ enableKeepAlive: false, streamOptions: { initialStreamWindowSize: streamWindowBytes } })],
    connectionManager: {
      // Its limits count by address, and all peers may share one: behind proxies, or on one machine. Nor do they ask who of
      // those that wait has said anything: `half-open.ts` does.
      inboundConnectionThreshold: Number.POSITIVE_INFINITY,
      maxIncomingPendingConnections: Number.POSITIVE_INFINITY,
      maxConnections: 64,
      dialTimeout: dialTimeoutMs,
      addressDialTimeout: dialTimeoutMs,
      outboundStreamProtocolNegotiationTimeout: dialTimeoutMs,
    },
    connectionMonitor: { enabled: false },
    connectionGater: {
      denyInboundConnection(connection) {
        return !halfOpen.arrived(connection);
      },
      denyInboundEncryptedConnection(peer, connection) {
        halfOpen.known(connection);
        if (indexOf(peer) === undefined) {
          refused();
        }
        return !dialsUs(peer) && !notices.isDueTo(peer.toString());
      },
    },
    services: { listening: (components) => ({ addresses: () => components.transportManager.getAddrs() }) },
  }).catch((error: Error) => {
    notices.close();
    // libp2p keeps the system's error in its text alone: "Error: listen EADDRINUSE: address already in use".
    const [, code] = /listen (E[A-Z]+):/.exec(error.message) ?? [];
    throw code === undefined ? error : Object.assign(new Error(`listen ${code}`), { code });
  });

  // One connection a peer. The newest stands: whoever dials again has given up on the older one.
  node.addEventListener('connection:open', ({ detail: opened }) => {
    notices.onConnection(opened);
    for (const connection of node.getConnections(opened.remotePeer)) {
      if (connection !== opened) {
        breakOff(connection, new Error('the peer has opened another connection'));
      }
    }
  });

  const listening = node.services.listening.addresses()[0]!.getComponents();
  let links: PeerLinks | undefined;
  const redials = new Map<NodeIndex, Redial>();
  let close = () => {};
  const closed = new Promise<void>((resolve, reject) => {
    close = () => {
      for (const redial of redials.values()) {
        redial.cancel();
      }
      links?.close();
      notices.close();
      Promise.resolve(node.stop()).then(resolve, reject);
    };
  });

  async function connect({ peerId, addresses }: SeatedPeer): Promise<Connection> {
    const targets = (await resolveAddresses(addresses)).map((address) => multiaddr(`${address}/p2p/${peerId}`));
    if (targets.length === 0) {
      throw new Error('no address of the peer resolves');
    }
    return node.dial(targets, { force: true });
  }

  function dialer(seated: SeatedPeer): Redial {
    const { index: peer } = seated;
    const dial = async () => {
      if (links?.has(peer)) {
        return;
      }
      const connection = await connect(seated);
      if (indexOf(connection.remotePeer) !== peer) {
        breakOff(connection, new Error('the peer has lost its seat meanwhile'));
        return;
      }
      try {
        links?.adopt(peer, connection, await connection.newStream(protocol));
      } catch (error) {
        breakOff(connection, error as Error);
        throw error;
      }
    };
    return redial(clock, random, dial, {
      opened: (failures) => emit('circuit-opened', { peer, failures }),
      closed: (openMs) => emit('circuit-closed', { peer, openMs: Math.round(openMs) }),
    });
  }

  function listen(listener: NetworkListener): void {
    const started = peerLinks(link, {
      onMessage: (from, message) => listener.onMessage(from, message),
      onConnected: (peer) => listener.onConnected(peer),
      onDisconnected(peer) {
        listener.onDisconnected(peer);
        redials.get(peer)?.start();
      },
    });
    links = started;
    void node.handle(protocol, (stream, connection) => {
      const index = indexOf(connection.remotePeer);
      if (index === undefined) {
        notices.onStream(connection, stream);
      } else {
        started.adopt(index, connection, stream);
      }
    });
    peers.forEach(dialIfHigher);
  }

  function dialIfHigher(peer: SeatedPeer): void {
    if (peer.index > self) {
      const dial = dialer(peer);
      redials.set(peer.index, dial);
      dial.start();
    }
  }

  function seat(seated: readonly SeatedPeer[]): void {
    const isNew = ({ index, peerId }: SeatedPeer) => !peers.some((one) => one.index === index && one.peerId === peerId);
    const changed = seated.filter(isNew);
    peers = seated;
    for (const { index } of changed) {
      redials.get(index)?.cancel();
      redials.delete(index);
      links?.drop(index, new Error('somebody else has its seat'));
    }
    if (links !== undefined) {
      changed.forEach(dialIfHigher);
    }
  }

  return {
    port: Number(listening.find(({ name }) => name === 'tcp')!.value),
    send: (to, message, traffic = 'consensus') => links?.send(to, message, traffic),
    flush: () => links?.flush(),
    waiting: (to) => links?.waiting(to) ?? nothingWaits,
    connected: () => links?.connected() ?? [],
    listen,
    seat,
    close: () => close(),
    closed,

    async flushed(withinMs) {
      return new Promise((resolve) => {
        const timer = clock.after(withinMs, () => resolve(false));
        void (links?.flushed() ?? Promise.resolve(true)).then((arrived) => {
          timer.cancel();
          resolve(arrived);
        });
      });
    },
  };
}

export const configuredPeers = (peers: Settings['peers']): readonly SeatedPeer[] =>
  peers.map(({ index, peerId, address }) => ({
    index,
    peerId,
    addresses: address === undefined ? [] : [addressText(address)],
  }));

/** libp2p's own way from a seed to the key takes 60 ms of pure JavaScript, a quarter of a node's start. */
export const privateKeyOf = (seed: Uint8Array): PrivateKey =>
  privateKeyFromRaw(Buffer.concat([seed, publicKeyOfSeed(seed)]));
