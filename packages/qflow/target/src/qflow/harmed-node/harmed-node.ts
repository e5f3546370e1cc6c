import { dirname } from 'node:path';
import { fileStorage, type RunOptions } from '@qflow/engine-host';
import type { Json } from '@qflow/ports';
import * as z from 'zod';
import { oldKeysFor } from '../old-keys.ts';
import { armableTrace, stoppingBehind } from './armed-stop.ts';
import { type Command, controlled } from './control.ts';
import { followHarm, harmFilesIn } from './follow-harm.ts';
import { createGate, gated } from './gate.ts';
import { harmedFiles } from './harmed-files.ts';
import { harmedPorts } from './harmed-ports.ts';
import { lyingClock } from './lying-clock.ts';
import { steeredNetwork } from './steered-network.ts';

/** How often it looks by itself what it is to do. A node that stood still does so first of all when it goes on. */
const readEveryMs = 20;

const probe = z.int().min(0).max(0xffff_ffff);
const probeSchema = z.strictObject({
  probe,
  to: z.array(z.int().min(0).max(63)).max(64),
  count: z.int().min(1).max(1_000),
  everyMs: z.number().min(0).max(1_000),
  bytes: z.int().min(0).max(65_536),
});

/**
 * What makes the `qflow` command run a node that harms itself as a file beside its data says. Without that file it is the
 * node that ships.
 */
export function harmedNode(): Required<Pick<RunOptions, 'wrap' | 'serve' | 'admit'>> {
  const gate = createGate();
  let token: string | undefined;
  let commands: Readonly<Record<string, Command>> = {};
  return {
    wrap(own, configuration) {
      const { harmFile, syncsFile } = harmFilesIn(dirname(configuration.eventsFile));
      const disk = harmedFiles(() => harm.read(), syncsFile);
      const network = steeredNetwork(own.network, own.clock);
      const trace = armableTrace(own.trace, stoppingBehind(gate, network));
      const storage = fileStorage(configuration.dataDirectory, disk.files);
      const { ports, injectors } = harmedPorts(gated({ ...own, network, storage, trace }, gate), {
        ...configuration,
        address: { host: configuration.p2p.host, port: own.network.port },
        oldKeys: oldKeysFor(dirname(configuration.eventsFile)),
      });
      const clock = lyingClock(ports.clock);
      const harm = followHarm(harmFile, {
        ...disk.injectors,
        ...injectors,
        'clocks.skew': { set: clock.skew },
        'trace.arm': { set: trace.arm },
        links: { set: network.rule, account: () => plain(network.count()) },
      });
      harm.read();
      setInterval(harm.read, readEveryMs).unref();
      token = configuration.control?.token;
      commands = {
        harm() {
          harm.read();
          return plain(harm.account());
        },
        async probe(body) {
          await network.probe(probeSchema.parse(body));
          return {};
        },
        probed: (body) => plain(network.probed(z.strictObject({ probe }).parse(body).probe)),
      };
      return { ...ports, clock: clock.clock };
    },
    serve: (answer) => (token === undefined ? answer : controlled(answer, token, commands)),
    admit: gate.pass,
  };
}

const plain = (value: object): Json => JSON.parse(JSON.stringify(value)) as Json;
