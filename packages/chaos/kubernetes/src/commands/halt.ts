import type { PlatformFlags, PlatformIo } from '@qflow/core';
import { haltIn, haltNamespace, readLease, resumeNamespace } from '../environment/lease.ts';
import { asMisuse, namespacesFor } from './place.ts';

/** Halts through the Lease of each namespace. Without a reason, it only checks. Resolves with the exit code. */
export async function haltCluster(reason: string | null, flags: PlatformFlags, io: PlatformIo): Promise<number> {
  const { kubectl, namespaces } = await namespacesFor(flags, io);
  const halting = namespaces.map(async ({ metadata: { name: namespace } }) => {
    if (reason !== null) await haltNamespace(kubectl.in(namespace), reason);
    const lease = await readLease(kubectl.in(namespace));
    return { namespace, halted: haltIn(lease), run: lease?.spec.holderIdentity ?? null };
  });
  // A refusal in one namespace must not end the program before the others are halted.
  await Promise.allSettled(halting);
  const states = await Promise.all(halting).catch(asMisuse);
  const lines = states.flatMap(({ namespace, halted, run }) =>
    halted === null
      ? []
      : [
          `Namespace ${namespace} is halted since ${halted.at}: ${halted.reason}. New runs are blocked until "qflow-chaos resume --context ${kubectl.context} --namespace ${namespace}".`,
          ...(run === null ? [] : [`Run ${run} removes its faults and ends.`]),
        ],
  );
  const none = states.length === 0 ? 'Nothing is halted: there is no namespace to act on.' : 'Nothing is halted.';
  io.out(`${flags.json === true ? JSON.stringify({ namespaces: states }, null, 2) : lines.join('\n') || none}\n`);
  return reason === null && lines.length > 0 ? 4 : 0;
}

export async function resumeCluster(flags: PlatformFlags, io: PlatformIo): Promise<void> {
  const { kubectl, namespaces } = await namespacesFor(flags, io);
  const lines = await Promise.all(
    namespaces.map(async ({ metadata: { name } }) => {
      const halt = await resumeNamespace(kubectl.in(name)).catch(asMisuse);
      return halt === null ? '' : `Resumed namespace ${name}, halted since ${halt.at}: ${halt.reason}\n`;
    }),
  );
  io.out(lines.join('') || 'Nothing was halted.\n');
}
