import type { FaultData, PermanentFault } from '@qflow/core';
import type { Random } from '@qflow/ports';

/** After each of these a node has to catch up. */
const absences: readonly FaultData[] = [{ kind: 'crash' }, { kind: 'pause' }, { kind: 'partition', shape: 'aside' }];
const newKeys: FaultData = { kind: 'replace', keepsDisk: true };
const losses: readonly FaultData[] = [{ kind: 'wipe' }, { kind: 'damage-blocks', amidOthers: true }];

const ofSickNode: readonly FaultData[] = [
  ...absences,
  { kind: 'crash' },
  { kind: 'partition', way: 'from' },
  { kind: 'partition', way: 'to' },
  { kind: 'full-disk', provedWithinMs: 600 },
  { kind: 'latency', delayMs: 700, jitterMs: 300 },
];

/** Shares of all permanent-fault runs. In the others one node is sick. */
const BYZANTINE_NODES = 0.45;
const SLOW_LINKS = 0.15;

export function drawLasting(random: Random): PermanentFault {
  const sort = random.unit();
  if (sort < BYZANTINE_NODES) {
    const [garble, withhold] = [random.between(30, 70) / 100, random.between(0, 30) / 100];
    // The Byzantine node may hold one of only two copies, so no other node may lose its disk.
    return { fault: { kind: 'lie', garble, withhold, isObstinate: true }, setbacks: absences };
  }
  if (sort < BYZANTINE_NODES + SLOW_LINKS) {
    const fault = { kind: 'latency', nodes: 'all', delayMs: random.between(100, 350), jitterMs: 50 };
    return { fault, setbacks: [...absences, ...losses] };
  }
  const fault = ofSickNode[random.between(0, ofSickNode.length - 1)]!;
  return { fault, setbacks: [...absences, ...losses, newKeys, newKeys] };
}
