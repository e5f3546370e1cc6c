import type { PlatformPlugin } from '@qflow/core';
import type { HostingKind } from '@qflow/systems';
import { composeHosting } from './description/hosting.ts';
import { docker } from './docker/docker.ts';
import { examineDocker } from './docker/examine.ts';
import { recoverDocker } from './recover.ts';

export const composePlugin: PlatformPlugin<HostingKind> = {
  name: 'qflow-compose',
  environments: { docker },
  platforms: [{ environment: 'docker', hosting: () => composeHosting, recover: recoverDocker, doctor: examineDocker }],
};
