// Disk faults on the files of Qflow that the suite "storage" hardly reaches, judged by Qflow's own checks.
import { agreement, consistentVotes, noLostWrites } from '@qflow/checkers';
import { at, crashPoints, diskError, experiment, powerFailure, register } from '@qflow/core';
import { blocks, blocksTrue, documents, documentsMerged } from '@qflow/plugin';

const nodes = 'all';
const ledger = [agreement(), consistentVotes(), noLostWrites()];

const underFaults = (name, workload, checks, faults) =>
  experiment({
    name: `power/${name}`,
    question: `Does Qflow keep its ${name} when the disks of all nodes fail?`,
    expectation: 'Nothing that was acknowledged is lost.',
    cluster: { nodes: 4 },
    beyondTolerance: { nodes: 4, why: 'the data after the outage is the question' },
    workload,
    harmMs: 3_000 * faults.length,
    timeline: faults.map((fault, turn) => at(3_000 * turn, fault, { lastsMs: 100 })),
    order: 'drawn',
    stopConditions: [],
    recovery: { withinMs: 30_000 },
    checks,
  });

const atEachStep = [crashPoints({ nodes, limit: 8 }), diskError({ nodes }), powerFailure({ nodes })];

export default {
  name: 'power',
  experiments: [
    underFaults('snapshots', register({ keys: 50, ratePerSecond: 40 }), ledger, [
      powerFailure({ nodes, on: 'sync', files: '*.new', keep: 'random', filesystem: 'ext4' }),
      powerFailure({ nodes, on: 'rename', when: 'after', keep: 'metadata', files: 'snapshot*' }),
      powerFailure({ nodes, on: 'rename', when: 'after', keep: 'nothing', files: 'consensus*' }),
      diskError({ nodes, files: '*.new' }),
    ]),
    underFaults(
      'blocks',
      blocks({ blocks: 200, blockBytes: 16_384, ratePerSecond: 10, register: { keys: 2, ratePerSecond: 10 } }),
      [blocksTrue(), ...ledger],
      atEachStep,
    ),
    underFaults('documents', documents({ ratePerSecond: 20 }), [documentsMerged()], atEachStep),
  ],
};
