/** Programs that are started by path, as processes and threads: the place below the published dist/ → the source. */
export const programs = {
  'host/scheduling/probe-worker': 'packages/chaos/host/src/machine/scheduling/probe-worker.ts',
  'host/watchdog/main': 'packages/chaos/host/src/undo/watchdog/main.ts',
  // Undo journals hold this path.
  'docker/sweep/main': 'packages/chaos/compose/src/docker/sweep/main.ts',
  'presets/smtp/main': 'packages/chaos/systems/src/presets/smtp/main.ts',
  ...Object.fromEntries(
    [
      'disks/server/main',
      'namespaces/network/main',
      'namespaces/network/probe-end/main',
      'namespaces/packet-switch/main',
      'deployment/egress/holder/main',
      'deployment/links/main',
      'deployment/links/probe-worker',
      'simulation/endless/watchdog-worker',
    ].map((name) => [name, `packages/chaos/environments/src/${name}.ts`]),
  ),
};
