import { OWNER_LABEL, ROLE_LABEL } from '@qflow/host/programs';

export { OWNER_LABEL, ROLE_LABEL };
/** The service of the user's file, on a container that the run has given a service of its own. */
export const SERVICE_LABEL = 'qflow-chaos.service';
/** On a holder: the node whose network it holds. The gateway has it too, since it is no service either. */
export const HOLDER_LABEL = 'qflow-chaos.network-of';

/** The arguments of `docker run` for a container of the framework's own. */
export function helperRun(
  { id, image }: { readonly id: string; readonly image: string },
  role: 'keeper' | 'sidecar' | 'copy',
  options: readonly string[],
  [entrypoint = '', ...words]: readonly string[],
): readonly string[] {
  return [
    ...['run', '--interactive', '--user=0', '--log-driver=none', '--no-healthcheck', '--security-opt=label=disable'],
    ...[`--label=${OWNER_LABEL}=${id}`, `--label=${ROLE_LABEL}=${role}`],
    ...[...options, `--entrypoint=${entrypoint}`, image, ...words],
  ];
}

export const sidecarOptions = ['--rm', '--read-only', '--cap-drop=ALL', '--cap-add=NET_ADMIN'];
