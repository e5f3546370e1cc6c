import { processHosting } from '../command/hosting.ts';
import { composeHosting } from '../compose/hosting.ts';
import { writtenSystemSchema } from '../http/schema.ts';
import type { HostingKind } from './hosting.ts';

const processes: HostingKind = { key: 'nodes', schema: writtenSystemSchema, host: processHosting };

/** The first kind whose key a description has hosts it. */
export const hostingKinds: readonly HostingKind[] = [processes, composeHosting];

export const hostingKindOf = (description: object): HostingKind =>
  hostingKinds.find(({ key }) => Object.hasOwn(description, key)) ?? processes;
