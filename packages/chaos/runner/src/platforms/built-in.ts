import { composePlugin } from '@qflow/compose';
import { kubernetesPlugin } from '@qflow/kubernetes';

/** The built-in plugins that bring a platform. They stand apart from the others, since a file is read before its registry exists. */
export const platformPlugins = [composePlugin, kubernetesPlugin];

export const platforms = platformPlugins.flatMap((plugin) => plugin.platforms);

export const platformOf = (environment: string | undefined) => platforms.find((one) => one.environment === environment);
