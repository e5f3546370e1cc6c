import { runQflow } from '@qflow/engine-host';
import type { KnownCluster } from '../strangers/petitioner.ts';
import { playStrangers } from '../strangers/play-strangers.ts';
import { harmedNode } from './harmed-node.ts';

/**
 * The `qflow` command whose node an experiment can harm. Or `strangers CLUSTER SEED`, who need the same libraries: so one bundle with its
 * code cache does for both.
 */
const [command, cluster = '', seed = ''] = process.argv.slice(2);
if (command === 'strangers') {
  playStrangers(JSON.parse(cluster) as KnownCluster, seed);
} else {
  void runQflow(process.argv.slice(2), harmedNode());
}
