// Stands for the framework: deploys two nodes, harms their link in each way that another program enforces, heals it, ends the
// cluster; and kills itself at one step of that, its watchdog first where it is told to.
import { faultFrom, RunHealing, recordHistory } from '@qflow/core';
import { namespaces } from '@qflow/environments';
import { openUndoJournal } from '@qflow/host';
import { liveAll, type Steps } from './steps.ts';
import { tinyTarget } from './tiny-target.ts';

const { killAt, directory, state, withoutWatchdog } = JSON.parse(process.argv[2]!);
async function live(steps: Steps) {
  steps.begin();
  const journal = await openUndoJournal(`${directory}/undo.jsonl`);
  const cluster = await namespaces({ state }).deploy({
    target: tinyTarget(),
    size: 2,
    seed: 1,
    runId: 'kill-points',
    directory,
    undoJournal: journal.path,
    history: recordHistory(),
  });
  const nodes = { names: ['n1'] };
  for (const data of [
    { kind: 'partition', nodes },
    { kind: 'latency', nodes, delayMs: 20 },
    { kind: 'bandwidth', nodes, bytesPerSecond: 1000000 },
    { kind: 'reset-links', nodes },
  ]) {
    const fault = faultFrom(data);
    const healing = new RunHealing({ journal, clock: cluster.clock, undo: (one) => cluster.undo(one) }).scope();
    await fault.inject(cluster, cluster.nodes.slice(0, 1), healing);
    steps.pass(`after ${data.kind}`);
    await healing.now();
  }
  await cluster.stop();
  await journal.close();
  steps.end();
  return steps.taken;
}
await liveAll(process.execPath, [{ killAt, withoutWatchdog, live }]);
