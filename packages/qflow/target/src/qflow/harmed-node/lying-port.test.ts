import {
  createLedger,
  decode,
  decodeRequest,
  encode,
  encodeRequest,
  epochOfMessage,
  framed,
  type Message,
  messageCodec,
  messageName,
  seal,
  signRequest,
  statementBytes,
  unframed,
} from '@qflow/engine';
import type { Crypto, Json, Ports } from '@qflow/ports';
import { createWorld } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { lyingPort } from './lying-port.ts';
import { tampered } from './tampering.ts';

const honest = {
  ...{
    tamper: 0,
    replay: 0,
    reorder: 0,
    reorderByMs: 20,
    withhold: 0,
    equivocate: 0,
    spoil: 0,
    garble: 0,
    impersonate: 0,
    results: 0,
    misguides: [],
    rewrites: false,
  },
  seed: 1,
};
const place = {
  cluster: 'test',
  epoch: 1,
  validators: 4,
  self: 0,
  address: { host: '127.0.0.1', port: 4100 },
};

function port(oldKeys: readonly Crypto[] = []) {
  const world = createWorld({ seed: 1, nodes: 4 });
  const ports = world.node(0);
  const sent: (readonly [number, Uint8Array])[] = [];
  const said: Json[] = [];
  const wrapped: Ports = {
    ...ports,
    network: { ...ports.network, connected: () => [1, 2, 3], send: (to, message) => void sent.push([to, message]) },
    trace: { emit: (_, value) => void said.push(value) },
  };
  return {
    world,
    sent,
    said,
    crypto: ports.crypto,
    lying: lyingPort(wrapped, { ...place, oldKeys: () => oldKeys }),
    codec: messageCodec(ports.crypto.hash),
    hash: ports.crypto.hash,
  };
}

const nothing = {
  tampered: 0,
  replayed: 0,
  reordered: 0,
  withheld: 0,
  contradicted: 0,
  spoiled: 0,
  garbled: 0,
  impersonated: 0,
  falsified: 0,
  misguided: 0,
  rewritten: 0,
};
const vote: Message = {
  type: 'vote',
  vote: {
    kind: 'nullify',
    view: 3,
    digest: new Uint8Array(32),
    share: { index: 0, signature: new Uint8Array(48).fill(9) },
  },
};
const certificate = {
  kind: 'finalize',
  view: 3,
  digest: new Uint8Array(32).fill(1),
  proof: new Uint8Array(48).fill(2),
};

test('an honest port says what it is told to, and so does one that has relented', () => {
  const { lying, sent, codec } = port();
  const message = encode(codec, vote);
  lying.ports.network.send(1, message);
  lying.tell({ ...honest, tamper: 1 });
  lying.tell(null);
  lying.ports.network.send(2, message);

  expect(sent).toEqual([
    [1, message],
    [2, message],
  ]);
});

test('what it alters it tells in the trace, by the name of what left', () => {
  const { lying, sent, said, codec, hash } = port();
  lying.tell({ ...honest, tamper: 1 });
  lying.ports.network.send(1, encode(codec, vote));

  expect(sent[0]![1]).not.toEqual(encode(codec, vote));
  expect(said).toMatchObject([{ to: 1, type: 'vote', message: messageName(hash, sent[0]![1]) }]);
  expect(lying.told()).toEqual({ ...nothing, tampered: 1 });
});

test('it keeps to itself, says again and says later what it is told to', () => {
  const withholding = port();
  withholding.lying.tell({ ...honest, withhold: 1 });
  withholding.lying.ports.network.send(1, Uint8Array.of(1));
  expect([withholding.sent, withholding.lying.told().withheld]).toEqual([[], 1]);

  const replaying = port();
  replaying.lying.tell({ ...honest, replay: 1 });
  replaying.lying.ports.network.send(1, Uint8Array.of(1));
  replaying.lying.ports.network.send(2, Uint8Array.of(2));
  expect(replaying.sent).toEqual([
    [1, Uint8Array.of(1)],
    [2, Uint8Array.of(2)],
    [2, Uint8Array.of(1)],
  ]);

  const reordering = port();
  reordering.lying.tell({ ...honest, reorder: 1 });
  reordering.lying.ports.network.send(1, Uint8Array.of(1));
  expect(reordering.sent).toEqual([]);
  reordering.world.run({ untilMs: 50 });
  expect(reordering.sent).toEqual([[1, Uint8Array.of(1)]]);
});

test('the seed decides the lies', () => {
  const [one, other] = [port(), port()];
  for (const { lying, codec } of [one, other]) {
    lying.tell({ ...honest, tamper: 0.5, replay: 0.3, withhold: 0.2, seed: 7 });
    for (let count = 0; count < 40; count += 1) lying.ports.network.send(1 + (count % 3), encode(codec, vote));
  }

  expect(one.sent).toEqual(other.sent);
  expect(one.sent.length).not.toBe(40);
});

test('a certificate is made to say what no quorum said, and stays well-formed', () => {
  const { codec, hash } = port();
  const message = encode(codec, { type: 'certificates', certificates: [certificate] } as Message);
  const lie = tampered(hash, message, 0)!;

  expect(decode(codec, lie.bytes)).toMatchObject({ certificates: [{ ...certificate, view: 10_003 }] });
  expect(lie).toMatchObject({ how: 'statement', shows: 'on-receipt', claims: { kind: 'finalize', view: 10_003 } });
});

test('of what nobody signs it cuts a byte off, so that nobody can take it for another request', () => {
  const { codec, hash } = port();
  const message = encode(codec, { type: 'submit', requests: [Uint8Array.of(1, 2, 3)] });
  const lie = tampered(hash, message, 0)!;

  expect(lie).toMatchObject({ how: 'length', shows: 'on-receipt' });
  expect(() => decode(codec, lie.bytes)).toThrow();
});

test('beside what it says it asks for something in the name of a client, who has not signed it', () => {
  const { lying, world, sent, said, codec } = port();
  const client = world.signer('client');
  const asked = signRequest(client, place, {
    sequence: 4,
    expiresAfterView: 9,
    operation: { kind: 'write', key: 'k', value: 'own' },
  });
  lying.tell({ ...honest, impersonate: 1 });
  lying.ports.network.send(1, encode(codec, { type: 'submit', requests: [encodeRequest(asked)] }));

  const [own, forged] = sent.map(([, message]) => {
    const { requests } = decode(codec, message) as Extract<Message, { type: 'submit' }>;
    return decodeRequest(requests[0]!);
  });
  expect(own).toEqual(asked);
  expect(forged).toMatchObject({ client: asked.client, operation: { kind: 'write', key: 'k' } });
  expect(forged!.operation).not.toEqual(asked.operation);
  expect(said).toEqual([expect.objectContaining({ how: 'client', shows: 'on-receipt' })]);
  expect(lying.told()).toEqual({ ...nothing, impersonated: 1 });
});

test.each([
  ['still lies', true],
  ['has relented', false],
])('its own engine hears forged requests only while it lies: it %s', (_, isLying) => {
  const { world, lying, codec } = port();
  const heard: Uint8Array[] = [];
  const operation = { kind: 'read', key: 'k' } as const;
  const request = encodeRequest(
    signRequest(world.signer('client'), place, { sequence: 1, expiresAfterView: 9, operation }),
  );
  lying.ports.network.listen({
    onMessage: (_, message) => void heard.push(message),
    onConnected() {},
    onDisconnected() {},
  });
  lying.tell({ ...honest, impersonate: 1 });
  for (let sends = 0; sends < 100; sends += 1)
    lying.ports.network.send(1, encode(codec, { type: 'submit', requests: [request] }));

  if (!isLying) lying.tell(null);
  world.run({ untilMs: 100 });

  expect(heard.length > 0).toBe(isLying);
});

test('it accuses others with the votes that it has heard of them', () => {
  const { world, lying, sent, codec } = port();
  const heard: Uint8Array[] = [];
  const deaf = { onMessage() {}, onConnected() {}, onDisconnected() {} };
  const peer = world.node(1).network;
  peer.listen(deaf);
  lying.ports.network.listen({ ...deaf, onMessage: (_, message) => void heard.push(message) });
  lying.tell({ ...honest, impersonate: 1 });
  world.run({ untilMs: 500 });
  peer.send(0, encode(codec, vote));
  world.run({ untilMs: 1_000, until: () => heard.length > 0 });
  lying.ports.network.send(2, Uint8Array.of(1));

  const { requests } = decode(codec, sent[1]![1]) as Extract<Message, { type: 'submit' }>;
  expect(decodeRequest(requests[0]!).operation).toMatchObject({ kind: 'accuse', evidence: { one: { view: 3 } } });
});

test('whom it misguides it tells nothing but who else sits there, and the others the truth', () => {
  const { lying, sent, said } = port();
  lying.tell({ ...honest, misguides: [1] });
  const message = Uint8Array.of(1);
  lying.ports.network.send(1, message);
  lying.ports.network.send(2, message);

  expect(sent.map(([to]) => to)).toEqual([1, 2]);
  expect(sent[0]![1]).not.toEqual(message);
  expect(sent[1]![1]).toEqual(message);
  expect(said).toEqual([expect.objectContaining({ to: 1, how: 'seats', shows: 'on-receipt' })]);
  expect(lying.told()).toEqual({ ...nothing, misguided: 1 });
});

test('another history it can tell only with the keys of a quorum, and then beside what it says', () => {
  const secret = port();
  secret.lying.tell({ ...honest, rewrites: true });
  secret.lying.ports.network.send(1, Uint8Array.of(1));
  expect(secret.lying.told()).toEqual(nothing);

  const world = createWorld({ seed: 1, nodes: 4 });
  const keys = [0, 1, 2, 3].map((node) => world.node(node).crypto);
  const leaked = port(keys);
  leaked.lying.tell({ ...honest, rewrites: true });
  leaked.lying.ports.network.send(1, Uint8Array.of(1));
  expect(leaked.sent).toHaveLength(2);
  expect(leaked.said).toEqual([expect.objectContaining({ to: 1, how: 'history', shows: 'on-receipt' })]);
  expect(leaked.lying.told()).toEqual({ ...nothing, rewritten: 1 });
});

test('what is not of consensus it leaves alone', () => {
  expect(tampered(port().hash, Uint8Array.of(64, 1, 2), 0)).toBeNull();
});

/** Has it propose a block on a parent that the others know, while it is told to contradict itself. */
function proposeTwice({ lying, codec, crypto }: ReturnType<typeof port>) {
  const at = (view: number) => ({ view, parentView: view - 1, height: view, proposer: 0 });
  const sealed = (view: number, parent: Uint8Array, state: Uint8Array, requests: readonly Uint8Array[]) =>
    seal(crypto.hash, { ...at(view), parent, stateRoot: state, resultsRoot: new Uint8Array(32).fill(7) }, requests);
  const parent = sealed(1, new Uint8Array(32), new Uint8Array(32).fill(5), []);
  const block = sealed(2, parent.digest, new Uint8Array(32).fill(6), [Uint8Array.of(1)]);
  const propose = (one: typeof block): Uint8Array => {
    const said = { kind: 'notarize', view: one.header.view, digest: one.digest } as const;
    const share = crypto.sign('quorum', statementBytes(place, said));
    return encode(codec, { type: 'propose', block: one, vote: { ...said, share }, justify: [] });
  };
  lying.tell({ ...honest, equivocate: 1 });
  for (const one of [parent, block]) for (const to of [1, 2, 3]) lying.ports.network.send(to, propose(one));
  return { parent, block, position: at(2) };
}

test('beside its block it proposes another one on the same parent, which others find sound', () => {
  const made = port();
  const { sent, codec, crypto } = made;
  const { parent, block, position } = proposeTwice(made);

  const proposed = sent.map(([, message]) => decode(codec, message) as Extract<Message, { type: 'propose' }>);
  const others = proposed.filter((message) => message.block.header.view === 2 && message.block.key !== block.key);
  expect(others).toHaveLength(2);
  const ledger = createLedger(crypto.hash);
  for (const { block: other, vote: cast } of others) {
    const { resultsRoot } = ledger.execute(ledger.genesis(), position, []);
    expect(other.header).toMatchObject({ parent: parent.digest, stateRoot: parent.header.stateRoot, resultsRoot });
    expect(cast.digest).toEqual(other.digest);
    expect(crypto.verifyShare('quorum', statementBytes(place, cast), cast.share)).toBe(true);
  }
});

test('of its votes from then on one peer hears the one, another the contrary, and a third both, each signed well', () => {
  const made = port();
  const { lying, sent, said, codec, crypto } = made;
  proposeTwice(made);
  sent.length = 0;
  said.length = 0;
  for (const to of [1, 2, 3]) lying.ports.network.send(to, encode(codec, vote));

  const votes = sent.map(([to, message]) => ({
    to,
    ...(decode(codec, message) as Extract<Message, { type: 'vote' }>).vote,
  }));
  const heard = [1, 2, 3].map((peer) => votes.filter(({ to }) => to === peer).map(({ kind }) => kind));
  expect(heard).toHaveLength(3);
  expect(heard).toEqual(expect.arrayContaining([['nullify'], ['finalize'], ['nullify', 'finalize']]));
  for (const contrary of votes.filter(({ kind }) => kind === 'finalize')) {
    expect(crypto.verifyShare('quorum', statementBytes(place, contrary), contrary.share)).toBe(true);
  }
  expect(said).toEqual([expect.objectContaining({ how: 'contrary' }), expect.objectContaining({ how: 'contrary' })]);
  expect(lying.told()).toEqual({ ...nothing, contradicted: 4 });
});

test('before it has proposed two blocks, its votes give nothing away', () => {
  const { lying, said, codec } = port();
  lying.tell({ ...honest, equivocate: 1 });
  for (const to of [1, 2, 3]) lying.ports.network.send(to, encode(codec, vote));
  expect(said).toEqual([]);
});

test('a spoiled vote says what it said, with a share that does not hold', () => {
  const { lying, sent, said, codec, crypto } = port();
  lying.tell({ ...honest, spoil: 1 });
  for (let count = 0; count < 20; count += 1) lying.ports.network.send(1, encode(codec, vote));

  const votes = sent.map(([, message]) => (decode(codec, message) as Extract<Message, { type: 'vote' }>).vote);
  expect(votes.every(({ kind, view, share }) => kind === 'nullify' && view === 3 && share.index === 0)).toBe(true);
  expect(votes.some((cast) => crypto.verifyShare('quorum', statementBytes(place, cast), cast.share))).toBe(false);
  expect(new Set(votes.map(({ share }) => share.signature.join())).size).toBe(3);
  expect(said[0]).toMatchObject({ type: 'vote', how: 'signature', shows: 'when-combined' });
  expect(lying.told()).toEqual({ ...nothing, spoiled: 20 });
});

test('garbled messages are well-formed, and differ in any of their parts', () => {
  const { lying, sent, said, codec } = port();
  lying.tell({ ...honest, garble: 1 });
  for (let count = 0; count < 200; count++) {
    lying.ports.network.send(1, encode(codec, { type: 'certificates', certificates: [certificate] } as Message));
  }
  const heard = sent.map(([, bytes]) => decode(codec, bytes) as Extract<Message, { type: 'certificates' }>);
  const all = heard.flatMap(({ certificates }) => certificates);

  expect(new Set(heard.map(({ certificates }) => certificates.length))).toEqual(new Set([0, 1, 2]));
  expect(new Set(all.map(({ view }) => view))).toEqual(new Set([0, 2, 3, 4, 10_003, 1_000_003]));
  expect(all.some(({ digest }) => digest.some((byte) => byte !== 1))).toBe(true);
  expect(all.filter(({ view }) => view === 10_003).every(({ signedBy }) => signedBy === 'voters')).toBe(true);
  expect(said).toContainEqual(expect.objectContaining({ claims: expect.objectContaining({ view: 10_003 }) }));
});

/** For each peer and each of two kinds, what became of ten messages that differ, as a set of `withheld`, `garbled` and `true`. */
function fatesOf(lies: { readonly seed: number; readonly isObstinate: boolean }): readonly ReadonlySet<string>[] {
  const { lying, sent, codec } = port();
  lying.tell({ ...honest, withhold: 0.3, garble: 0.5, ...lies });
  const kinds: readonly ((height: number) => Message)[] = [
    (height) => ({ type: 'want', digest: certificate.digest, aboveHeight: height }),
    (height) => ({ type: 'snapshot-offer', digest: certificate.digest, height }),
  ];
  const fateOf = (to: number, message: Uint8Array): string => {
    lying.ports.network.send(to, message);
    const left = sent.pop()?.[1];
    return left === undefined ? 'withheld' : String(left) === String(message) ? 'true' : 'garbled';
  };
  const heights = Array.from({ length: 10 }, (_, place) => place + 5);
  return [1, 2, 3].flatMap((to) =>
    kinds.map((kind) => new Set(heights.map((height) => fateOf(to, encode(codec, kind(height)))))),
  );
}

test('an obstinate Byzantine node treats all messages of one kind to one peer alike, and other kinds and peers otherwise', () => {
  const byzantineNodes = [1, 2, 3, 4, 5].map((seed) =>
    fatesOf({ seed, isObstinate: true }).map((fates) => [...fates].join()),
  );

  expect(new Set(byzantineNodes.flat())).toEqual(new Set(['withheld', 'garbled', 'true']));
  expect(byzantineNodes.some(([first, otherKind]) => first !== otherKind)).toBe(true);
  expect(byzantineNodes.some(([first, , otherPeer]) => first !== otherPeer)).toBe(true);
  expect(fatesOf({ seed: 1, isObstinate: false }).every(({ size }) => size > 1)).toBe(true);
});

test('an obstinate Byzantine node garbles neither its votes nor its proposals', () => {
  const garbledBy = (isObstinate: boolean): readonly unknown[] => {
    const { lying, said, codec, hash } = port();
    const root = new Uint8Array(32);
    const position = { view: 1, parentView: 0, height: 1, proposer: 0 };
    const block = seal(hash, { ...position, parent: root, stateRoot: root, resultsRoot: root }, []);
    const proposal = { ...vote, type: 'propose', block, justify: [] } as Message;
    for (const seed of [1, 2, 3, 4, 5]) {
      lying.tell({ ...honest, garble: 1, seed, isObstinate });
      for (const message of [vote, proposal, { type: 'certificates', certificates: [certificate] } as Message]) {
        lying.ports.network.send(1, encode(codec, message));
      }
    }
    return [...new Set(said.map((lie) => (lie as { readonly type: string }).type))].sort();
  };

  expect(garbledBy(false)).toEqual(['certificates', 'propose', 'vote']);
  expect(garbledBy(true)).toEqual(['certificates']);
});

test('in a later epoch it lies as in the first', () => {
  const { lying, sent, codec } = port();
  lying.tell({ ...honest, tamper: 1 });

  lying.ports.network.send(1, framed(5, encode(codec, vote)));

  const [[, bytes]] = sent as [readonly [number, Uint8Array]];
  expect(epochOfMessage(bytes, place.epoch)).toBe(5);
  expect(decode(codec, unframed(bytes))).toMatchObject({ type: 'vote' });
  expect(decode(codec, unframed(bytes))).not.toEqual(vote);
});
