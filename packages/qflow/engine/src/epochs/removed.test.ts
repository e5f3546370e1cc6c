import { expect, test } from 'vitest';
import { SeatedCluster } from './testing/seated-cluster.ts';

const write = { kind: 'write', key: 'k', value: 'v' } as const;

function writesAt(cluster: SeatedCluster, machine: number): unknown[] {
  const answers: unknown[] = [cluster.ask(machine, write)];
  const hear = (answer: unknown) => answers.push(answer);
  const { documents, broadcast, blocks } = cluster.nodes[machine]!;
  documents.update('notes', [{ field: 'f', value: 'v' }], hear);
  broadcast.publish('event', hear);
  blocks.put(Uint8Array.of(1), hear);
  cluster.wait(1_000);
  return answers;
}

test('a removed validator refuses every write, also after a restart, and its successor accepts them', () => {
  const cluster = new SeatedCluster({ seed: 1 }, [3]);
  const refusals = Array(4).fill({ outcome: 'fail', reason: 'removed' });
  cluster.admit(4);
  cluster.wait(3_000);

  expect(writesAt(cluster, 3)).toEqual(refusals);
  expect(writesAt(cluster, 4)).toMatchObject(Array(4).fill({ outcome: 'ok' }));

  cluster.crash(3);
  cluster.restart(3);
  expect(cluster.nodes[3]!.status()).toMatchObject({
    condition: 'removed',
    reasons: [expect.stringContaining('removed from the cluster')],
  });
  expect(writesAt(cluster, 3)).toEqual(refusals);
});
