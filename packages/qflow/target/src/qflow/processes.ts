import { createHash } from 'node:crypto';
import { join } from 'node:path';
import type { CommandSpecification, Listening, PreparedTarget, PrepareRequest } from '@qflow/core';
import { consensusLogName } from '@qflow/engine';
import {
  clientSigner,
  clusterVerifier,
  genesis,
  logRecords,
  nodeEnvironment,
  seatsVerifierOf,
} from '@qflow/engine-host';
import { answerCheck } from './answer-check.ts';
import { qflowClient } from './client.ts';
import { harmedNodes, observe } from './control-api.ts';
import { harmFilesIn } from './harmed-node/follow-harm.ts';
import { createConnections } from './http-wire.ts';
import { nodeProgram } from './node-program.ts';
import { type QflowOptions, quickBlocks, smallDocuments, snapshotsFor } from './options.ts';
import { processOperators } from './process-operators.ts';
import { retryBudget } from './retry-budget.ts';
import type { KnownCluster } from './strangers/petitioner.ts';

/** Validators as processes: keys and configurations from the seed, clients over HTTP. */
export function prepareProcesses(
  { size, seed, directory = '', linkAddress, harmMs }: PrepareRequest,
  { entry, timing, snapshots, blocks, trustsNodes = false }: QflowOptions,
): PreparedTarget {
  // Derived, so that a run can be looked at from outside by whoever knows its seed; worth nothing beyond it.
  const controlToken = createHash('sha256').update(`qflow-chaos control ${seed}`).digest('hex');
  const made = genesis({
    cluster: 'qflow-chaos',
    validators: size,
    directory: join(directory, 'cluster'),
    seed: `qflow-chaos ${seed}`,
    dialAddress: (from, to) => addressOf(linkAddress, from, to),
    settings: {
      controlToken,
      snapshots: { ...snapshotsFor(harmMs), ...snapshots },
      documents: smallDocuments,
      blocks: { ...quickBlocks, ...blocks },
      ...(timing === undefined ? {} : { timing }),
    },
  });
  const { cluster, nodes } = made;
  const { hash } = clusterVerifier(cluster.keys);
  // Nobody dials the first one.
  const operators = processOperators(made, seed, (node) => addressOf(linkAddress, 0, Math.max(1, node)));
  const check = trustsNodes
    ? null
    : answerCheck(cluster.cluster, operators.known, (seats) => seatsVerifierOf(cluster.keys, seats));
  const connections = createConnections();
  const latest = { view: 0, executions: new Map<string, string>() };
  const retries = retryBudget();

  return {
    command(index): CommandSpecification {
      const node = nodes[index]!;
      const program = nodeProgram(entry);
      return {
        executable: program.executable,
        arguments: [...program.arguments, 'node', '--config', node.configurationFile, '--exit-with-parent'],
        environment: nodeEnvironment,
        dataDirectory: node.dataDirectory,
        ownDirectory: node.directory,
        logFile: join(node.dataDirectory, `${consensusLogName}.log`),
        eventsFile: node.eventsFile,
        ...harmFilesIn(node.directory),
        listens,
        logRecords,
      };
    },
    observe,
    ...harmedNodes(controlToken),
    helpers: { strangers: strangersOf(cluster, seed) },
    client: ({ name, first, endpoints }) =>
      qflowClient({
        name,
        first,
        wire: connections.wire(endpoints),
        signs: { signer: clientSigner(createHash('sha256').update(`client ${seed} ${name}`).digest()), place: cluster },
        hash,
        check,
        latest,
        retries,
        operators,
        onClose: () => connections.release(),
      }),
  };
}

/** Whatever program the nodes are, these are the same. */
function strangersOf(
  { cluster, epoch, validators }: KnownCluster,
  seed: number,
): NonNullable<PreparedTarget['helpers']>[string] {
  const { executable, arguments: words } = nodeProgram();
  const known = JSON.stringify({ cluster, epoch, validators } satisfies KnownCluster);
  return { executable, arguments: [...words, 'strangers', known, `strangers ${seed}`], environment: nodeEnvironment };
}

function addressOf(linkAddress: PrepareRequest['linkAddress'], from: number, to: number) {
  if (linkAddress === undefined) {
    throw new Error('Nodes that are processes need an address for each link');
  }
  return linkAddress(from, to);
}

const host = '127.0.0.1';

/** A node says where it listens in one line: `{"event":"listening","p2p":PORT,"api":PORT}`. */
function listens(line: string): Listening | null {
  try {
    const { event, p2p, api } = JSON.parse(line) as Readonly<Record<string, unknown>>;
    return event === 'listening' && Number.isInteger(p2p) && Number.isInteger(api)
      ? { link: { host, port: p2p as number }, endpoint: `http://${host}:${api}` }
      : null;
  } catch {
    return null;
  }
}
