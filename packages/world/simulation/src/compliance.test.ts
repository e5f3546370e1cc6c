import { createRandom } from '@qflow/links';
import type { Clock, Crypto, Folder, Log, Network, NetworkListener, Random, Share, Storage } from '@qflow/ports';
import {
  type ClockSubject,
  type CryptoSubject,
  clockChecks,
  clockCompliance,
  cryptoChecks,
  cryptoCompliance,
  eachCaught,
  type FolderSubject,
  folderChecks,
  folderCompliance,
  type LogSubject,
  logChecks,
  logCompliance,
  type NetworkSubject,
  networkChecks,
  networkCompliance,
  type RandomSubject,
  randomChecks,
  randomCompliance,
  type SeededRandomSubject,
  seededRandomChecks,
  seededRandomCompliance,
  type Until,
} from '@qflow/ports/compliance';
import { fastHash } from './hash.ts';
import { idealCrypto } from './ideal-crypto.ts';
import { createWorld, type World } from './world.ts';

const untilIn =
  (world: World): Until =>
  async (condition) => {
    const untilMs = world.clock.monotonicMs() + 10_000;
    // What was due is over, or ten virtual seconds are: nothing but the passing of time is left to wait for.
    while (world.run({ untilMs: Math.min(untilMs, world.clock.monotonicMs() + 1), until: condition }) !== 'condition') {
      if (world.clock.monotonicMs() >= untilMs) {
        throw new Error('The condition did not come about within 10 s of virtual time.');
      }
    }
  };

function clockSubject(): ClockSubject {
  const world = createWorld({ seed: 1, nodes: 1 });
  return { clock: world.node(0).clock, until: untilIn(world) };
}

function logSubject(): LogSubject {
  const world = createWorld({ seed: 1, nodes: 1 });
  return {
    storage: world.node(0).storage,
    crash() {
      world.crash(0);
      return world.restart(0).storage;
    },
    damage: (log, record) => world.disk(0).damage(log, record),
    wipe: () => world.disk(0).wipe(),
    refuseWrites: (code) => world.disk(0).failWrites(code),
  };
}

function networkSubject(): NetworkSubject {
  const world = createWorld({ seed: 1, nodes: 3 });
  return {
    networks: [world.node(0).network, world.node(1).network, world.node(2).network],
    until: untilIn(world),
    kill: (node) => world.crash(node),
    restart: (node) => world.restart(node).network,
    hold: () => world.network.cut(0, 1),
    release: () => world.network.heal(0, 1),
  };
}

function cryptoSubject(validators: number): CryptoSubject {
  const crypto = idealCrypto(createRandom(1), validators);
  return {
    validators: Array.from({ length: validators }, (_, index) => crypto.of(index)),
    verifier: crypto.verifier,
    clients: [crypto.signer('a'), crypto.signer('b')],
  };
}

const randomSubject = (): RandomSubject => ({ random: createRandom(1) });
const seededSubject = (): SeededRandomSubject => ({ create: createRandom });

clockCompliance('the virtual clock', clockSubject);
logCompliance('the simulated disk', logSubject);
folderCompliance('folders of the simulated disk', logSubject);
networkCompliance('the simulated network', networkSubject);
cryptoCompliance('ideal cryptography for 4', () => cryptoSubject(4));
cryptoCompliance('ideal cryptography for 7', () => cryptoSubject(7));
randomCompliance('the seeded generator', randomSubject);
seededRandomCompliance('the seeded generator', seededSubject);

const brokenClock = (replace: (clock: Clock, world: World) => Partial<Clock>) => (): ClockSubject => {
  const world = createWorld({ seed: 1, nodes: 1 });
  const { clock } = world.node(0);
  return { clock: { ...clock, ...replace(clock, world) }, until: untilIn(world) };
};

eachCaught('a clock', clockChecks, {
  'measures time from its start on, and never back': brokenClock((clock) => ({
    monotonicMs: () => 100 - clock.monotonicMs(),
  })),
  'shows a calendar that goes on': brokenClock(() => ({ calendarMs: () => 5 })),
  'calls an action once, and not too early': brokenClock((clock) => ({
    after: (delayMs, action) => clock.after(delayMs - 1, action),
  })),
  'calls an action in a turn of its own, even without delay': brokenClock((clock) => ({
    after(delayMs, action) {
      if (delayMs > 0) {
        return clock.after(delayMs, action);
      }
      action();
      return { cancel: () => {} };
    },
  })),
  'calls the action with the shorter delay first': brokenClock((clock) => ({
    after: (delayMs, action) => clock.after(100 - delayMs, action),
  })),
  'never calls a cancelled action': brokenClock((clock) => ({
    after: (delayMs, action) => {
      clock.after(delayMs, action);
      return { cancel: () => {} };
    },
  })),
  'lets of two actions due at once the first cancel the second': brokenClock((clock, world) => ({
    after(delayMs, action) {
      const timer = clock.after(delayMs, action);
      const setAtMs = world.clock.monotonicMs();
      return {
        cancel() {
          // As if due actions had been taken off a list before the first of them ran.
          if (world.clock.monotonicMs() < setAtMs + delayMs) {
            timer.cancel();
          }
        },
      };
    },
  })),
  'takes a cancel after the call as harmless': brokenClock((clock) => ({
    after(delayMs, action) {
      let isCalled = false;
      clock.after(delayMs, () => {
        isCalled = true;
        action();
      });
      return {
        cancel() {
          if (isCalled) {
            throw new Error('This timer is over.');
          }
        },
      };
    },
  })),
});

const brokenLog = (replace: (log: Log, name: string, storage: Storage) => Partial<Log>) => (): LogSubject => {
  const subject = logSubject();
  const wrap = (storage: Storage): Storage => ({
    ...storage,
    openLog(name) {
      const log = storage.openLog(name);
      return { ...log, ...replace(log, name, storage) };
    },
  });
  return { ...subject, storage: wrap(subject.storage), crash: () => wrap(subject.crash()) };
};

eachCaught('a log', logChecks, {
  'says of a log whether it was there before, also when it stayed empty': brokenLog((log) => ({
    existed: [...log.records()].length > 0,
  })),
  'says of a log on a lost disk that it was not there': () => ({ ...logSubject(), wipe: () => {} }),
  'keeps synced records over a crash, byte for byte and in order': brokenLog((log) => ({
    append: (record) => {
      if (record.length > 0) {
        log.append(record);
      }
    },
  })),
  'goes on after a crash where it stopped': brokenLog((log) => {
    let isFirst = true;
    return {
      append(record) {
        if (isFirst) {
          log.replace([]);
        }
        isFirst = false;
        log.append(record);
      },
    };
  }),
  'loses of what was not synced nothing but an end': brokenLog((log) => ({
    append: (record) => log.replace([record]),
  })),
  'keeps all that it has told at its opening, although a later sync is refused': brokenLog((log) => {
    const atOpening = [...log.records()];
    log.replace(atOpening.slice(0, 1));
    return { records: () => atOpening };
  }),
  'tells the records that it held when it was opened, not later ones': brokenLog((log) => {
    const now = [...log.records()];
    return {
      records: () => now,
      append(record) {
        now.push(record);
        log.append(record);
      },
    };
  }),
  'replaces all records at once and durably, and goes on from there': brokenLog((log) => ({
    replace: (records) => {
      for (const record of records) {
        log.append(record);
      }
    },
  })),
  'tells the records of the last replacement once there was one': brokenLog((log) => {
    const atOpening = [...log.records()];
    return { records: () => atOpening };
  }),
  'puts a log out of the way, damaged or not, and begins another under its name': () => {
    const subject = logSubject();
    const wrap = (storage: Storage): Storage => ({ ...storage, setAside: (name) => `${name}.damaged-1` });
    return { ...subject, storage: wrap(subject.storage), crash: () => wrap(subject.crash()) };
  },
  'keeps logs of different names apart': brokenLog((_log, _name, storage) => storage.openLog('all')),
  'cuts off a damaged last record, for good': () => ({ ...logSubject(), damage: () => {} }),
  'refuses a log with a damaged record before sound ones': () => ({ ...logSubject(), damage: () => {} }),
  'says that the disk refuses, keeps what was durable, and goes on when it does no more': brokenLog((log) => ({
    sync: () => {
      try {
        log.sync();
      } catch {
        // As if it had worked.
      }
    },
    append: (record) => {
      try {
        log.append(record);
      } catch {
        // As if it had worked.
      }
    },
  })),
});

const brokenFolder = (replace: (folder: Folder, storage: Storage) => Partial<Folder>) => (): FolderSubject => {
  const subject = logSubject();
  const wrap = (storage: Storage): Storage => ({
    ...storage,
    openFolder(name) {
      const folder = storage.openFolder(name);
      return { ...folder, ...replace(folder, storage) };
    },
  });
  return { ...subject, storage: wrap(subject.storage), crash: () => wrap(subject.crash()) };
};

eachCaught('a folder', folderChecks, {
  'has no file before the first one is written': brokenFolder(() => ({ read: () => new Uint8Array(0) })),
  'keeps synced files over a crash, byte for byte, also an empty one': brokenFolder((folder) => ({
    write(name, content) {
      if (content.length > 0) {
        folder.write(name, content);
      }
    },
  })),
  'makes files durable while the program goes on, where it can': brokenFolder(() => ({
    syncMeanwhile: (done) => done(null),
  })),
  'gives at once what was written last under a name': brokenFolder((folder) => ({
    write(name, content) {
      if (folder.read(name) === null) {
        folder.write(name, content);
      }
    },
  })),
  'removes a file, and takes it as harmless when there is none': brokenFolder(() => ({ remove: () => {} })),
  'keeps folders apart, and files from logs': brokenFolder((_, storage) => storage.openFolder('all')),
  'keeps a file that is written again as it is, though the disk refuses or no sync follows': brokenFolder((folder) => ({
    write(name, content) {
      folder.remove(name);
      folder.write(name, content);
    },
  })),
  'says that the disk refuses, and goes on when it does no more': brokenFolder((folder) => ({
    write(name, content) {
      try {
        folder.write(name, content);
      } catch {
        // As if it had worked.
      }
    },
    sync() {
      try {
        folder.sync();
      } catch {
        // As if it had worked.
      }
    },
  })),
});

const brokenNetwork =
  (replace: (network: Network, subject: NetworkSubject) => Partial<Network>) => (): NetworkSubject => {
    const subject = networkSubject();
    const wrap = (network: Network): Network => ({ ...network, ...replace(network, subject) });
    const [one, two, three] = subject.networks;
    return {
      ...subject,
      networks: [wrap(one), wrap(two), wrap(three)],
      restart: async (node) => wrap(await subject.restart(node)),
    };
  };
const hearing =
  (replace: (listener: NetworkListener) => Partial<NetworkListener>) =>
  (network: Network): Partial<Network> => ({
    listen: (listener) => network.listen({ ...listener, ...replace(listener) }),
  });

eachCaught('a network', networkChecks, {
  'connects each node to all its peers, and tells it once of each': brokenNetwork((network) => ({
    connected: () => network.connected().slice(1),
  })),
  'carries messages whole, from whom they came, to whom they are for': brokenNetwork(
    hearing((listener) => ({ onMessage: (from, message) => listener.onMessage(from, message.subarray(0, 65_535)) })),
  ),
  'delivers many messages, each as often as it was sent': brokenNetwork((network) => ({
    send(to, message) {
      network.send(to, message);
      if (message.at(-1) === 17) {
        network.send(to, message);
      }
    },
  })),
  'delivers in a turn of its own, not while sending': () => {
    const listeners: NetworkListener[] = [];
    return brokenNetwork((network, { networks }) => ({
      listen(listener) {
        listeners[networks.indexOf(network)] = listener;
        network.listen(listener);
      },
      send: (to, message) => listeners[to]?.onMessage(networks.indexOf(network), message),
    }))();
  },
  'delivers nothing to a node that does not listen, and drops what has no link to go by': brokenNetwork((network) => {
    const early: [number, Uint8Array][] = [];
    return {
      send(to, message) {
        if (network.connected().length > 0) {
          for (const [earlyTo, earlyMessage] of early.splice(0)) {
            network.send(earlyTo, earlyMessage);
          }
          network.send(to, message);
        } else {
          early.push([to, message]);
        }
      },
    };
  }),
  'lets consensus overtake requests, and both the bulk that waits, but for little that is in flight': brokenNetwork(
    (network) => ({ send: (to, message) => network.send(to, message, 'bulk') }),
  ),
  'sheds the bulk for which there is no room, and nothing else': brokenNetwork((network) => ({
    send: (to, message) => network.send(to, message, 'consensus'),
    waiting: (to) => ({ ...network.waiting(to), bulk: 0 }),
  })),
  'tells the peers of a node that closes, and that node nothing more': brokenNetwork(() => ({ close: () => {} })),
  'tells the peers of a killed node, and connects them to its next life': () => ({
    ...networkSubject(),
    kill: () => {},
  }),
});

const brokenCrypto = (replace: (crypto: Crypto) => Partial<Crypto>) => (): CryptoSubject => {
  const { validators, verifier, clients } = cryptoSubject(4);
  const wrapped = validators.map((crypto) => ({ ...crypto, ...replace(crypto) }));
  return { validators: wrapped, verifier: { ...verifier, ...pickVerifier(wrapped[0] as Crypto) }, clients };
};
const pickVerifier = ({ hash, verify, verifyClient }: Crypto) => ({ hash, verify, verifyClient });

eachCaught('a crypto', cryptoChecks, {
  'hashes to 32 bytes, alike for everyone and for every place in memory': brokenCrypto(() => ({
    hash: (bytes) => fastHash(new Uint8Array(bytes.buffer)),
  })),
  'hashes what differs in anything to something else': brokenCrypto(() => ({
    hash: (bytes) => fastHash(bytes.subarray(0, 150)),
  })),
  'signs with its own index, for one key and one message': brokenCrypto((crypto) => ({
    sign: (_key, message) => crypto.sign('quorum', message),
  })),
  'takes no share that was altered, or that claims another index': brokenCrypto((crypto) => ({
    verifyShare: (key, message, share) =>
      Array.from({ length: 4 }).some((_, index) => crypto.verifyShare(key, message, { ...share, index })),
  })),
  'combines any large enough group of shares to a proof that holds for everyone': brokenCrypto((crypto) => ({
    combine: (key, message, shares) =>
      shares[0]?.index === 0 ? crypto.combine(key, message, shares) : { badShares: [0] },
  })),
  'takes no proof for another key or message, nor an altered one': brokenCrypto((crypto) => ({
    verify: (key, message, proof) => crypto.verify(key, message, proof.slice(0, 16)),
  })),
  'takes what a client signed for that client’s, and for that message alone': brokenCrypto((crypto) => ({
    verifyClient: (publicKey, _, signature) => publicKey.length === 32 && signature.length === 64 && crypto !== null,
  })),
  'takes no single share for a proof': brokenCrypto((crypto) => ({
    verify: (key, message, proof) =>
      crypto.verify(key, message, proof) || crypto.verifyShare(key, message, { index: 0, signature: proof }),
  })),
  'names who spoiled a proof, and nobody else': brokenCrypto((crypto) => ({
    combine(key, message, shares) {
      const combined = crypto.combine(key, message, shares);
      return 'proof' in combined ? combined : { badShares: shares.map((share: Share) => share.index) };
    },
  })),
  'refuses to combine too few shares, too many, or one twice': brokenCrypto((crypto) => ({
    combine(key, message, shares) {
      const distinct = shares.filter(
        (share, place) => shares.findIndex(({ index }) => index === share.index) === place,
      );
      return crypto.combine(key, message, distinct.slice(0, key === 'quorum' ? 3 : 2));
    },
  })),
});

const brokenRandom = (replace: (random: Random) => Partial<Random>) => (): RandomSubject => {
  const random = createRandom(1);
  return { random: { ...random, ...replace(random) } };
};

eachCaught('a source of randomness', randomChecks, {
  'gives 32 bits, all of which vary': brokenRandom((random) => ({ uint32: () => random.uint32() >>> 1 })),
  'gives units from 0 to 1, spread evenly': brokenRandom((random) => ({ unit: () => random.unit() ** 2 })),
  'gives whole numbers between two bounds, with both of them': brokenRandom((random) => ({
    between: (low, high) => Math.floor(low + random.unit() * (high - low)),
  })),
  'gives each stream its own numbers': brokenRandom(() => ({ stream: () => createRandom(2) })),
});

eachCaught('a seeded source of randomness', seededRandomChecks, {
  'repeats itself for the same seed, and for no other': () => ({ create: (seed) => createRandom(seed % 50) }),
  'derives streams from seed and name alone, whatever was drawn before': () => ({
    create(seed) {
      const random = createRandom(seed);
      return { ...random, stream: (name) => createRandom(`${name} ${random.uint32()}`) };
    },
  }),
});
