import { besideEtcd } from './beside-etcd.ts';
import { blockCopies } from './blocks.ts';
import { cases } from './cases.ts';
import { disks } from './disks.ts';
import { exploreRates } from './explore/rates.ts';
import { failover } from './failover.ts';
import { asTable, machine } from './figure.ts';
import { flowRuns } from './flows.ts';
import { framework } from './framework.ts';
import { links } from './links.ts';
import { operations } from './operations.ts';
import { overload } from './overload.ts';
import { packets } from './packets.ts';
import { quick } from './quick.ts';
import { room } from './room.ts';
import { safety } from './safety.ts';
import { search } from './search.ts';
import { serve } from './serve/serve.ts';
import { simulationSpeed } from './simulation.ts';
import { start } from './start.ts';
import { tap } from './tap.ts';
import { toxiproxy } from './toxiproxy.ts';
import { nodeVerdicts, verdicts } from './verdicts.ts';
import { registerWrites } from './writes.ts';

const benches = {
  start,
  writes: registerWrites,
  room,
  overload,
  etcd: besideEtcd,
  flows: flowRuns,
  blocks: blockCopies,
  failover,
  framework,
  links,
  tap,
  cases,
  operations,
  quick,
  toxiproxy,
  packets,
  disks,
  verdicts,
  nodes: nodeVerdicts,
  safety,
  serve,
  simulation: simulationSpeed,
  explore: exploreRates,
  search,
} as const;

const asked = process.argv.slice(2);
const names = (asked.length > 0 ? asked : Object.keys(benches)) as (keyof typeof benches)[];
for (const name of names) {
  const bench = benches[name];
  if (bench === undefined) {
    console.error(`There is no bench "${name}". There are: ${Object.keys(benches).join(', ')}.`);
    process.exit(2);
  }
  const before = machine();
  console.log(`### ${name}\n\n${asTable(await bench())}\n\nMachine: ${before} before.\n`);
}
