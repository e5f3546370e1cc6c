import type { DiskActivity, DiskRules } from '../cluster/volumes.ts';
import type { Fault, Proof } from './fault.ts';
import { CALL_WITHIN_MS, onFuseDisk, VictimDisks } from './volume-fault.ts';

/** How long a node runs with the fault, and then without it, before a reboot. */
const RUNS_ON_MS = 1_000;
/** Time for a response to leave a node whose disk has frozen. */
const RESPONDS_WITHIN_MS = 200;

interface DiskRule<Rule extends keyof DiskRules> {
  readonly rule: Rule;
  readonly value: DiskRules[Rule];
  /** Completes "n1 made no ...". */
  readonly call: string;
  /** Ends with a reboot, after which the node has only the data that reached its disk. */
  readonly reboot?: 'at-once' | 'later' | undefined;
}

/** A fault that puts a rule on FUSE disks. The file server's count of affected calls verifies it. */
export function diskRule<Rule extends keyof DiskRules>(
  { name, wording, data, nodes, describe }: Pick<Fault, 'name' | 'wording' | 'data' | 'nodes' | 'describe'>,
  { rule, value, call, reboot }: DiskRule<Rule>,
): Fault {
  // Small records take a while to fill their page.
  const withinMs = rule === 'full' ? 2 * CALL_WITHIN_MS : CALL_WITHIN_MS;

  function proofOf(disks: VictimDisks, activity: readonly DiskActivity[]): Proof {
    const hits = activity.flatMap(({ hits: { [rule]: hit } }, place) =>
      hit === undefined ? [] : [{ node: disks.nodes[place]!.name, calls: hit.count, first: hit.first }],
    );
    if (hits.length > 0) return { proved: true, evidence: { hits } };
    const missed = `${disks.names} made no ${call} within ${withinMs / 1_000} s`;
    return { proved: false, reason: disks.whyUnused(activity) ?? missed };
  }

  return {
    ...onFuseDisk,
    ...{ name, data, nodes, describe, ...(wording && { wording }) },

    async inject(cluster, victims, healing) {
      const disks = new VictimDisks(cluster, victims);
      // Stopping is a sound reaction to an I/O error, but not to a slow disk.
      if (rule !== 'slow') await disks.planRestart(healing);
      const inForce = reboot === 'later' ? healing.scope() : healing;
      await disks.set(inForce, { [rule]: value });
      const proof = proofOf(disks, await disks.untilHit(rule, withinMs));
      if (reboot === undefined) return proof;

      await disks.until(({ hits }) => 'freeze' in hits, RUNS_ON_MS);
      if (reboot === 'later') await inForce.now();
      await disks.until(() => false, reboot === 'later' ? RUNS_ON_MS : RESPONDS_WITHIN_MS);
      await disks.powerOff(healing, 'all');
      return proof;
    },

    prove: async (_cluster, _victims, proof) => proof as Proof,
  };
}
