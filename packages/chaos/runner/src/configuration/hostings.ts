import { type HostingKind, processHostingKind } from '@qflow/systems';
import { platforms } from '../platforms/built-in.ts';

const kindsWith = (sidecarImage?: string): readonly HostingKind[] => [
  processHostingKind,
  ...platforms.map((platform) => platform.hosting(sidecarImage)),
];

/** Every way in which a file's `target:` may be hosted. */
export const hostingKinds = kindsWith();

export const hostingKindOf = (description: object, sidecarImage?: string): HostingKind =>
  kindsWith(sidecarImage).findLast(({ key }) => Object.hasOwn(description, key)) ?? processHostingKind;
