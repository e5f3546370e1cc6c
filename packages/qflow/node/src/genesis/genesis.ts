import { hkdfSync, randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { defaultLimits, initializeLog } from '@qflow/engine';
import type { z } from 'zod';
import {
  type Address,
  type NodeConfiguration,
  type nodeConfiguration,
  sharedSettings,
} from '../configuration/configuration.ts';
import { engineConfiguration } from '../configuration/engine-configuration.ts';
import { isLoopback } from '../configuration/host.ts';
import { ConfigurationInvalid, checkConfiguration } from '../configuration/read-configuration.ts';
import { peerIdOfSeed } from '../crypto/identity.ts';
import { makeSeatKey } from '../crypto/seat-key.ts';
import { sha256 } from '../crypto/sha256.ts';
import { createDirectory, createFile, createJsonFile } from '../storage/create-file.ts';
import { fileStorage } from '../storage/file-storage.ts';
import type { ClusterFile } from './cluster-file.ts';

export interface GenesisOptions {
  readonly cluster?: string;
  readonly epoch?: number;
  /** 1 to 16. */
  readonly validators: number;
  /** Receives `cluster.json` and a directory `node-I` for each validator. Must hold no cluster yet. */
  readonly directory: string;
  /** Makes the same keys again, for experiments. Without it they are random. */
  readonly seed?: string;
  /** Where `from` dials `to`, which has the higher index: the address of `to`, or of a proxy before it. */
  readonly dialAddress: (from: number, to: number) => Address;
  readonly p2pAddress?: (index: number) => Address;
  /** Where other nodes reach it, for `cluster.json`; default: `p2pAddress`. */
  readonly advertisedAddress?: (index: number) => Address;
  readonly apiAddress?: (index: number) => Address;
  /** The same for all nodes; what is missing has the defaults of the configuration. */
  readonly settings?: Pick<
    z.input<typeof nodeConfiguration>,
    'timing' | 'limits' | 'snapshots' | 'documents' | 'blocks' | 'failureDetection'
  > & {
    readonly requestTimeoutMs?: number;
    /** Of the API. Made where the nodes serve it beyond this machine, and none is given. */
    readonly apiToken?: string;
    readonly controlToken?: string;
  };
}

export interface Genesis {
  readonly clusterFile: string;
  readonly cluster: ClusterFile;
  readonly nodes: readonly GenesisNode[];
}

/** At least three quarters of an hour. */
const expiryViews = 3 * defaultLimits.expiryViews;

/** Absolute paths when `directory` was. */
export interface GenesisNode {
  readonly index: number;
  readonly directory: string;
  readonly configurationFile: string;
  readonly dataDirectory: string;
  readonly eventsFile: string;
}

/** The directory holds a cluster already, whose keys would be lost. */
export class ClusterExists extends Error {
  override readonly name = 'ClusterExists';

  constructor(file: string) {
    super(`${file} exists already: choose another directory, or remove the old cluster first`);
  }
}

/**
 * Makes a cluster: gives each validator keys of its own, writes the configuration of each node (readable by its owner alone) and the public
 * `cluster.json`, and begins each node's log, so that a wiped disk is told from a first start.
 * @throws ClusterExists
 * @throws ConfigurationInvalid when an option is out of bounds
 */
export function genesis(options: GenesisOptions): Genesis {
  return createCluster(options, {
    fill: (data, configuration) =>
      initializeLog(fileStorage(data), engineConfiguration(configuration), { hash: sha256 }),
  });
}

/** The state and settings that a cluster with new keys begins with. */
export interface Origin {
  /** A configuration whose settings and tokens all nodes take over. */
  readonly inherited?: NodeConfiguration;
  readonly checkpoint?: ClusterFile['checkpoint'];
  /** Writes a node's first data, durably. */
  fill(dataDirectory: string, configuration: NodeConfiguration): void;
}

export function createCluster(options: GenesisOptions, { inherited, checkpoint, fill }: Origin): Genesis {
  const { validators, directory, cluster = 'qflow', epoch = 0, settings = {} } = options;
  if (!Number.isInteger(validators) || validators < 1 || validators > 16) {
    throw new ConfigurationInvalid('genesis', [{ path: 'validators', message: 'must be a whole number from 1 to 16' }]);
  }
  const clusterFile = join(directory, 'cluster.json');
  const taken = [clusterFile, ...nodesIn(directory, validators).map((node) => node.configurationFile)].find(existsSync);
  if (taken !== undefined) {
    throw new ClusterExists(taken);
  }

  const derive = deriveFrom(options.seed === undefined ? randomBytes(32) : Buffer.from(options.seed));
  const indices = Array.from({ length: validators }, (_, index) => index);
  const sealKeys = indices.map((index) => makeSeatKey(derive(`seal ${index}`, 32)));
  const keys = { seats: sealKeys.map(({ key }) => key) };
  const seeds = indices.map((index) => derive(`identity ${index}`, 32));
  const peers = seeds.map((seed, index) => ({ index, peerId: peerIdOfSeed(seed) }));

  const isOpen = seeds.some((_, index) => !isLoopback(options.apiAddress?.(index).host ?? '127.0.0.1'));
  const makeToken = (name: string) => (isOpen ? Buffer.from(derive(name, 32)).toString('hex') : undefined);
  const apiToken = settings.apiToken ?? inherited?.api.token ?? makeToken('api token');
  const readToken = inherited?.api.readToken ?? makeToken('read token');

  const shared = sharedSettings.strip().parse(
    inherited ?? {
      ...(settings.timing && { timing: settings.timing }),
      // Nodes have to agree on these, so they are written down once and for all.
      limits: { keptBytes: defaultLimits.keptBytes, expiryViews, ...settings.limits },
      ...(settings.snapshots && { snapshots: settings.snapshots }),
      ...(settings.documents && { documents: settings.documents }),
      ...(settings.blocks && { blocks: settings.blocks }),
    },
  );

  const nodes = seeds.map((seed, self): GenesisNode => {
    const node = nodeIn(directory, self);
    const input: z.input<typeof nodeConfiguration> = {
      ...inherited,
      ...(checkpoint && { checkpoint }),
      cluster,
      epoch,
      validators,
      self,
      dataDirectory: 'data',
      eventsFile: 'events.jsonl',
      identitySeed: Buffer.from(seed).toString('hex'),
      keys: { cluster: keys, secret: { seal: sealKeys[self]!.secret } },
      p2p: options.p2pAddress?.(self) ?? { port: 0 },
      peers: peers
        .filter(({ index }) => index !== self)
        .map((peer) => (peer.index > self ? { ...peer, address: options.dialAddress(self, peer.index) } : peer)),
      api: {
        ...inherited?.api,
        ...(options.apiAddress?.(self) ?? { port: 0 }),
        ...(settings.requestTimeoutMs === undefined ? {} : { requestTimeoutMs: settings.requestTimeoutMs }),
        ...(apiToken === undefined ? {} : { token: apiToken }),
        ...(readToken === undefined ? {} : { readToken }),
      },
      ...shared,
      ...(settings.failureDetection && { failureDetection: settings.failureDetection }),
      ...(settings.controlToken !== undefined && { control: { token: settings.controlToken } }),
    };
    const configuration = checkConfiguration(input, node.configurationFile);
    createDirectory(node.dataDirectory);
    fill(node.dataDirectory, configuration);
    // After the data: no node can start on half of it.
    createJsonFile(node.configurationFile, configuration);
    return node;
  });

  if (isOpen) {
    createFile(join(directory, 'token'), `${apiToken}`);
    createFile(join(directory, 'read-token'), `${readToken}`);
  }

  // Last: with this file the cluster is complete.
  const known = peers.map((peer) => {
    const address = (options.advertisedAddress ?? options.p2pAddress)?.(peer.index);
    return address === undefined || address.port === 0 ? peer : { ...peer, address };
  });
  const file: ClusterFile = {
    cluster,
    epoch,
    validators,
    keys,
    peers: known,
    settings: shared,
    ...(checkpoint && { checkpoint }),
  };
  createJsonFile(clusterFile, file, 0o666);
  return { clusterFile, cluster: file, nodes };
}

/** The nodes of a cluster that was made in this directory. */
export const nodesIn = (directory: string, validators: number): readonly GenesisNode[] =>
  Array.from({ length: validators }, (_, index) => nodeIn(directory, index));

function nodeIn(directory: string, index: number): GenesisNode {
  const own = join(directory, `node-${index}`);
  return {
    index,
    directory: own,
    configurationFile: join(own, 'configuration.json'),
    dataDirectory: join(own, 'data'),
    eventsFile: join(own, 'events.jsonl'),
  };
}

function deriveFrom(seed: Uint8Array): (name: string, bytes: number) => Uint8Array {
  return (name, bytes) => new Uint8Array(hkdfSync('sha256', seed, 'qflow genesis', name, bytes));
}
