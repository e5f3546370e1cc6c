import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import {
  openWire,
  type PacketRule,
  type PacketSwitch,
  startPacketSwitch,
  usualWire,
  type Wire,
  wireNodes,
} from '@qflow/environments';
import { type Figure, quantile } from './figure.ts';

const askedDelayMs = 10;
const askedLoss = 0.05;
const roundTripsEach = 300;
const pouredMs = 3_000;
const seed = 1;

/** How truly the packet switch does what it is told, and what it costs beside a direct cable between the same namespaces. */
export async function packets(): Promise<Figure[]> {
  const usual = await measured(usualWire.mtuBytes, async (place) => [
    ...(await delays(place)),
    ...(await throughput(place)),
    ...(await loss(place)),
  ]);
  const jumbo = await measured(8_900, async (place) => throughput(place));
  return [...usual, ...jumbo, ...(await orders())];
}

interface Place {
  readonly mtuBytes: number;
  readonly packetSwitch: PacketSwitch;
  /** Where n2 answers over the switch, and over the cable. */
  readonly switched: readonly [string, number];
  readonly direct: readonly [string, number];
  /** Runs a measurement in n1. */
  fromN1<Result>(action: string, to: readonly [string, number], amount: number): Promise<Result>;
}

async function measured(mtuBytes: number, work: (place: Place) => Promise<Figure[]>): Promise<Figure[]> {
  const settings = { ...usualWire, mtuBytes };
  const wire = await openWire(wireNodes(['n1', 'n2']), { settings });
  const servers: ChildProcess[] = [];
  try {
    await layCable(wire, mtuBytes);
    const packetSwitch = await startPacketSwitch({ nodes: wire.nodes, ...settings, enter: wire.enterSwitch });
    try {
      const serve = async (host: string): Promise<readonly [string, number]> => {
        const server = inside(wire.enter('n2'), ['serve', host]);
        servers.push(server);
        const [line] = (await once(createInterface({ input: server.stdout! }), 'line')) as [string];
        return [host, Number(line)];
      };
      return await work({
        mtuBytes,
        packetSwitch,
        switched: await serve(wire.nodes[1]!.address),
        direct: await serve(cableAddresses[1]),
        async fromN1(action, [host, port], amount) {
          const client = inside(wire.enter('n1'), [action, host, String(port), String(amount)]);
          return JSON.parse(await text(client.stdout!));
        },
      });
    } finally {
      await packetSwitch.close();
    }
  } finally {
    for (const server of servers) {
      server.kill('SIGKILL');
    }
    await wire.close();
  }
}

const cableAddresses = ['10.80.0.1', '10.80.0.2'] as const;

/** A pair of veth devices from one namespace to the other, past the switch. */
async function layCable(wire: Wire, mtuBytes: number): Promise<void> {
  const add = ['link', 'add', 'cable', 'netns', 'n1', 'type', 'veth', 'peer', 'name', 'cable', 'netns', 'n2'];
  await ran(inside(wire.enterSwitch, add, 'ip'));
  for (const [index, address] of cableAddresses.entries()) {
    const enter = wire.enter(`n${index + 1}`);
    await ran(inside(enter, ['addr', 'add', `${address}/24`, 'dev', 'cable'], 'ip'));
    await ran(inside(enter, ['link', 'set', 'cable', 'mtu', String(mtuBytes), 'up'], 'ip'));
  }
}

function inside(enter: readonly string[], words: readonly string[], program?: string): ChildProcess {
  const own = [process.execPath, fileURLToPath(new URL('./packets-peer.js', import.meta.url))];
  const [executable, ...rest] = [...enter, ...(program === undefined ? own : [program]), ...words];
  const env = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin:/sbin` };
  return spawn(executable!, rest, { stdio: ['ignore', 'pipe', 'inherit'], env });
}

async function ran(child: ChildProcess): Promise<void> {
  const [exitCode] = (await once(child, 'exit')) as [number | null];
  if (exitCode !== 0) throw new Error(`${child.spawnargs.join(' ')} ended with ${exitCode}`);
}

const bothWays = [
  { from: 'n1', to: 'n2' },
  { from: 'n2', to: 'n1' },
];

const rules = ({ packetSwitch }: Place, ...all: readonly PacketRule[]): Promise<void> =>
  packetSwitch.setRules(
    all.map((rule, place) => ({ id: `rule-${place}`, rule, seed, connectionShare: 1, links: bothWays })),
  );

async function delays(place: Place): Promise<Figure[]> {
  const tripsMs = (to: Place['switched'], count: number) => place.fromN1<number[]>('round-trips', to, count);
  const delay = (delayMs: number): PacketRule => ({
    kind: 'delay',
    delayMs,
    jitterMs: 0,
    distribution: 'uniform',
    mayReorder: false,
  });
  const directMs = quantile(await tripsMs(place.direct, roundTripsEach), 0.5);
  const whole = await tripsMs(place.switched, roundTripsEach);
  await rules(place, delay(askedDelayMs));
  const delayed = await tripsMs(place.switched, roundTripsEach);
  await rules(place);
  const timersMs = await place.fromN1<number[]>('timers', place.direct, roundTripsEach / 3);
  const [wholeMs, delayedMs] = [quantile(whole, 0.5), quantile(delayed, 0.5)];
  return [
    {
      what: '0 ms asked, round trip over the switch (p50)',
      measured: wholeMs,
      unit: 'ms',
      reach: { bound: 1, side: 'at most' },
      samples: whole.length,
      note: `direct cable ${directMs.toFixed(3)} ms`,
    },
    {
      what: `${askedDelayMs} ms asked each way, off by, each way (p50)`,
      measured: Math.abs(delayedMs - wholeMs - 2 * askedDelayMs) / 2,
      unit: 'ms',
      reach: { bound: 1, side: 'at most' },
      samples: delayed.length,
      note: `round trip ${delayedMs.toFixed(2)} ms; a bare timer of 10 ms takes ${quantile(timersMs, 0.5).toFixed(2)} ms here`,
    },
  ];
}

async function throughput(place: Place): Promise<Figure[]> {
  const pour = (to: Place['switched']) =>
    place.fromN1<{ readonly bytes: number; readonly tookMs: number }>('pour', to, pouredMs);
  const megabits = ({ bytes, tookMs }: { readonly bytes: number; readonly tookMs: number }): number =>
    (bytes * 8) / 1e3 / tookMs;
  const direct = await pour(place.direct);
  const before = await countsOf(place);
  const through = await pour(place.switched);
  const after = await countsOf(place);
  const what = `packets of ${place.mtuBytes} bytes`;
  return [
    {
      what: `${what}, throughput over the switch`,
      measured: megabits(through),
      unit: 'Mbit/s',
      samples: 1,
      note: `direct cable ${megabits(direct).toFixed(0)} Mbit/s`,
    },
    {
      what: `${what}, carried by the switch meanwhile`,
      measured: ((after.packets - before.packets) * 1_000) / through.tookMs,
      unit: 'packets a second',
      samples: after.packets - before.packets,
      note: `${after.missed - before.missed} missed`,
    },
  ];
}

/** Of both directions together. */
async function countsOf({ packetSwitch }: Place) {
  const { pairs, missed } = await packetSwitch.counters();
  return { missed, packets: pairs.reduce((sum, { packets: count }) => sum + count, 0) };
}

async function loss(place: Place): Promise<Figure[]> {
  await rules(place, { kind: 'packet-loss', share: askedLoss });
  const { bytes, tookMs } = await place.fromN1<{ readonly bytes: number; readonly tookMs: number }>(
    'pour',
    place.switched,
    pouredMs,
  );
  const counted = (await place.packetSwitch.counters()).pairs.flatMap((pair) => pair.rules);
  await rules(place);
  const seen = counted.reduce((sum, rule) => sum + rule.packets, 0);
  const share = counted.reduce((sum, rule) => sum + rule.effects, 0) / seen;
  return [
    {
      what: `${askedLoss * 100} % loss asked, off by, in standard deviations of a binomial distribution`,
      measured: Math.abs(share - askedLoss) / Math.sqrt((askedLoss * (1 - askedLoss)) / seen),
      unit: 'deviations',
      reach: { bound: 2.58, side: 'at most' },
      samples: seen,
      note: `${(share * 100).toFixed(2)} % lost; TCP got ${((bytes * 8) / 1e3 / tookMs).toFixed(0)} Mbit/s through`,
    },
  ];
}

/** How soon rules on all links of 7 nodes are in force. */
async function orders(): Promise<Figure[]> {
  const wire = await openWire(wireNodes(Array.from({ length: 7 }, (_, index) => `n${index + 1}`)));
  try {
    const packetSwitch = await startPacketSwitch({
      nodes: wire.nodes,
      ...wire.settings,
      enter: wire.enterSwitch,
    });
    const links = wire.nodes.flatMap(({ name: from }) =>
      wire.nodes.filter(({ name }) => name !== from).map(({ name: to }) => ({ from, to })),
    );
    const tookMs: number[] = [];
    for (let round = 0; round < 100; round += 1) {
      for (const rule of [{ kind: 'cut' } as const, null]) {
        const startMs = performance.now();
        await packetSwitch.setRules(rule === null ? [] : [{ id: 'cut', rule, seed, connectionShare: 1, links }]);
        tookMs.push(performance.now() - startMs);
      }
    }
    await packetSwitch.close();
    return [
      {
        what: '7 nodes, a cut of all links, or its healing, from the command until it is in effect (p50)',
        measured: quantile(tookMs, 0.5),
        unit: 'ms',
        reach: { bound: 50, side: 'at most' },
        samples: tookMs.length,
        note: `slowest ${quantile(tookMs, 1).toFixed(1)} ms`,
      },
    ];
  } finally {
    await wire.close();
  }
}
