import { type HostingKind, hostingKindOf as ownKindOf, hostingKinds as ownKinds } from '@qflow/own-systems';
import { kubernetesHosting } from './kubernetes/hosting.ts';

/** Every way in which a file's `target:` may be hosted. */
export const hostingKinds: readonly HostingKind[] = [...ownKinds, kubernetesHosting()];

export const hostingKindOf = (description: object, sidecarImage?: string): HostingKind =>
  Object.hasOwn(description, 'kubernetes') ? kubernetesHosting(sidecarImage) : ownKindOf(description);
