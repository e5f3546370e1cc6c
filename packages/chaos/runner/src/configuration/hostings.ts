import { composeHosting } from '@qflow/compose';
import { kubernetesHosting } from '@qflow/kubernetes';
import { type HostingKind, processHostingKind } from '@qflow/systems';

const ownKinds: readonly HostingKind[] = [processHostingKind, composeHosting];

/** Every way in which a file's `target:` may be hosted. */
export const hostingKinds: readonly HostingKind[] = [...ownKinds, kubernetesHosting()];

export const hostingKindOf = (description: object, sidecarImage?: string): HostingKind =>
  Object.hasOwn(description, 'kubernetes')
    ? kubernetesHosting(sidecarImage)
    : (ownKinds.find(({ key }) => Object.hasOwn(description, key)) ?? processHostingKind);
