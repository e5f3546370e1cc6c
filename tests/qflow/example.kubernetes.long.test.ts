import { expect, test } from 'vitest';
import { commandsBelow, follow } from './reader.ts';

test('Qflow runs as the StatefulSet, and keeps a file over a lost volume and a backup', { timeout: 600_000 }, () => {
  const [start, replaceVolume, backUp] = commandsBelow('Kubernetes');

  const output = follow([
    'cp "$QFLOW_TEST_KUBECONFIG" kubeconfig; export KUBECONFIG=$PWD/kubeconfig',
    'kubectl create namespace qflow-$$',
    'kubectl config set-context --current --namespace qflow-$$',
    'trap "kubectl get pods; kubectl delete namespace qflow-$$ --wait=false" EXIT',
    'sed -i "s,&image qflow,\\&image $QFLOW_IMAGE," statefulset.yaml',
    'client() { kubectl exec qflow-2 -c qflow -- qflow "$@" --node http://qflow:4200 --token "$(cat cluster/token)"; }',
    start,
    'kubectl exec qflow-2 -c qflow -- sh -c "echo kept over all >/tmp/file"',
    'cid=$(client blocks add /tmp/file | grep -o "baf[a-z0-9]*$")',
    replaceVolume,
    'kubectl exec qflow-2 -c qflow -- grep -m 1 observing /node/events.jsonl',
    backUp,
    'client blocks pin $cid',
    'client blocks get $cid',
    'npx qflow restore backup --directory restored --hosts a,b,c,d',
  ]);

  expect(output).toContain('kept over all');
});
