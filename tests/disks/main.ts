// unshare --mount node main.js FOLDER ext4|xfs CASES [MODEL]
// A random program runs on the model, which picks a crash state. It then runs on a real file system, with only those
// additions that a kernel may make unasked: write-back and journal commits. After a shutdown, both must be equal.
import { closeSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Crash } from '@qflow/core';
import { drawsOf } from '../../packages/chaos/environments/src/disks/draws.ts';
import { crash } from '../../packages/chaos/environments/src/disks/model/crash.ts';
import { RealDisk } from './real-disk.ts';
import { NAMES, RecordedDisk } from './recorded-disk.ts';

type Kind = Crash['filesystem'];
const [folder, kind, cases, filesystem = kind] = process.argv.slice(2) as [string, Kind, string, Kind?];
const real = new RealDisk(kind, folder);
const keeps = ['nothing', 'metadata', 'random', 'random'] as const;
const CALLS = 24;

function compare(seed: number, until: 'end' | 'last-flush') {
  const directory = join(real.root, `${seed}-${until}`);
  const [disk, draw] = [new RecordedDisk(directory), drawsOf(-seed)];
  for (let call = 1; call <= CALLS; call++) disk.makeRandomCall(draw, call);
  const losses = crash(disk, { keep: keeps[seed % keeps.length]!, filesystem, seed });

  real.commit();
  for (const { step, replay } of disk.calls.sort((one, other) => one.step - other.step)) {
    const isCommitted = step < disk.committed + 1;
    if (isCommitted || until === 'end') replay();
    if (isCommitted) real.commit();
  }
  real.shutDown();
  for (const descriptor of disk.descriptors.values()) closeSync(descriptor);
  real.remount();

  const isEqual = NAMES.every((name) => {
    const [path, expected] = [join(directory, name), disk.root.durable.entries.get(name)?.durable.content.read()];
    return existsSync(path) ? expected?.equals(readFileSync(path)) : expected === undefined;
  });
  return { seed, isEqual, hasLosses: losses.length > 0 };
}

const results = Array.from({ length: Number(cases) }, (_, index) => compare(index + 1, 'end'));
const unequal = results.filter(({ isEqual }) => !isEqual).map(({ seed }) => seed);
// A late rename or truncation starts writes without a flush. A loop device keeps them; a drive's cache may lose them.
const differing = unequal.filter((seed) => !compare(seed, 'last-flush').isEqual);
const withLosses = results.filter(({ hasLosses }) => hasLosses).length;
process.stdout.write(JSON.stringify({ withLosses, equal: results.length - unequal.length, differing }));
