/**
 * Keeps the workers from all that belongs to the developer. Only the first, plain run of the tests reaches the machine as it is.
 *
 * Where the kernel allows it, each worker gets a sandbox: a network of its own, and a private copy of the files. Otherwise the adapters
 * are the guard. They cannot see native code or a program such as curl, so Landlock then closes the ports that such code might dial.
 * With neither, the cases stop if the plain run has shown a connection that no adapter sees.
 */

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { existsSync, statSync } from 'node:fs';
import { connect, isIP } from 'node:net';
import { denyingPorts } from '@qflow/adapters';
import type { SandboxRequest } from '@qflow/core';
import { socketTable } from '@qflow/host';
import { runProgram } from '@qflow/host/programs';
import { unnamedIn } from '@qflow/systems';
import type { Instruments } from '../../../instruments/harness/instruments.ts';
import { testsOf } from '../../../instruments/settings.ts';
import { isAmongContainers, type Outreach, PORTS_OF_SERVERS, portOf } from './outreach.ts';
import { describeUnguarded } from './wording.ts';

const CONSENT = '"allowOutsideCalls" lets them use the network';

export interface Confinement {
  readonly sandbox?: SandboxRequest;
  /** Present without a sandbox. A clause. */
  readonly whyNoSandbox?: string;
  /** Landlock keeps each command from these ports, unless they are those of its own deployment. */
  readonly closedPorts?: readonly number[];
  /** Whether workers may not dial this. @param target `host:port`, or the path of a socket */
  isForeign(target: string): boolean;
}

const isPath = (target: string): boolean => target.startsWith('/');
const isLocal = (target: string): boolean => target.startsWith('localhost:');

/**
 * The route to an address of this machine begins at that same address, and finding it sends no packet.
 * The list of interfaces would miss Docker's bridge once its last container has ended.
 */
export async function isOfMachine(target: string): Promise<boolean> {
  if (isPath(target) || isLocal(target)) return true;
  const host = target.slice(0, target.lastIndexOf(':'));
  if (isIP(host) === 0) return false;
  const socket = createSocket(isIP(host) === 4 ? 'udp4' : 'udp6');
  socket.connect(portOf(target), host);
  return once(socket, 'connect')
    .then(() => socket.address().address === host)
    .catch(() => false)
    .finally(() => socket.close());
}

/** Called after the plain run, when its own servers have ended. @throws Error where nothing could stop a call that it has made */
export async function confine(instruments: Instruments, outreach: Outreach): Promise<Confinement> {
  const { application, run } = instruments;
  if (!application.hosting.refusesOutside) return { whyNoSandbox: CONSENT, isForeign: () => false };
  const ofContainers = [...outreach.ofContainers];
  await outreach.scanClosed();
  const takenPorts = await portsOfOthers(instruments, outreach);
  const sinceMs = Date.now();
  function isForeign(target: string): boolean {
    if (isAmongContainers(target, outreach.ofContainers)) return false;
    if (isPath(target)) return existsSync(target) && statSync(target).mtimeMs < sinceMs;
    return !isLocal(target) || takenPorts.has(portOf(target));
  }

  const request = { directory: application.hosting.directory, sockets: ofContainers.filter(isPath) };
  const opened = (await Promise.all(ofContainers.map(isOfMachine))).every(Boolean)
    ? await run.cluster.openSandbox!(request)
    : { why: 'Testcontainers uses an engine on another host' };
  if (!('why' in opened)) return { sandbox: request, isForeign };

  const unseen = [...outreach.unseen].filter(([address]) => isForeign(address));
  if (await hasLandlock()) {
    const dialled = [...outreach.dialled, ...unseen.map(([address]) => address)].filter(
      (one) => !isPath(one) && isForeign(one),
    );
    const closed = new Set([...Array(1_024).keys(), ...PORTS_OF_SERVERS, ...takenPorts, ...dialled.map(portOf)]);
    for (const target of ofContainers) closed.delete(portOf(target));
    return { whyNoSandbox: opened.why, closedPorts: [...closed], isForeign };
  }
  if (unseen[0] !== undefined) throw new Error(describeUnguarded(...unseen[0], opened.why));
  return { whyNoSandbox: opened.why, isForeign };
}

/** For tests that were observed in a sandbox: whether they have tried to reach anything beyond it. */
export async function hasLeftSandbox({ application, run }: Instruments, outreach: Outreach): Promise<boolean> {
  const refused = await unnamedIn(application, run.cluster);
  return refused.length + outreach.ofContainers.size > 0 || [...outreach.dialled].some(isPath);
}

/** The ports on loopback at which other programs listen. Without /proc, only those that the tests have dialled are known. */
async function portsOfOthers(
  { application, run }: Instruments,
  { dialled, unseen }: Outreach,
): Promise<ReadonlySet<number>> {
  const listed = (await socketTable('tcp')).flatMap(({ local, isListening }) => (isListening ? local.port : []));
  const own = testsOf(application).portsOf(run.cluster);
  const tried = [...dialled, ...unseen.keys()]
    .filter(isLocal)
    .map(portOf)
    .filter((port) => !own.includes(port));
  const ports = new Set(listed);
  if (listed.length === 0) for (const port of tried) if (await accepts(port)) ports.add(port);
  for (const port of own) ports.delete(port);
  return ports;
}

async function accepts(port: number): Promise<boolean> {
  const socket = connect({ host: 'localhost', port });
  const connected = once(socket, 'connect').finally(() => socket.destroy());
  return connected.then(
    () => true,
    () => false,
  );
}

const hasLandlock = async (): Promise<boolean> =>
  process.platform === 'linux' &&
  runProgram([...denyingPorts([1]), 'true']).then(
    () => true,
    () => false,
  );
