import type { FolderControl, Folders } from '@qflow/core';
import { agentCommand, agentSession } from '@qflow/environments/containers/agent';
import { entryFile } from '@qflow/host/programs';
import type { Container } from './container.ts';
import type { FolderMethods } from './folders/main.ts';
import { stateOf } from './inspection.ts';
import { helperRun } from './labels.ts';
import type { Site } from './project.ts';

const ENTRY = entryFile(import.meta.url, 'docker/folders/bundle.js');

function startAgent(site: Site, capabilities: readonly string[], options: readonly string[]) {
  const confined = [
    '--rm',
    '--read-only',
    '--network=none',
    '--cap-drop=ALL',
    ...capabilities.map((name) => `--cap-add=${name}`),
  ];
  return agentSession<FolderMethods>(
    site.engine.spawn(helperRun(site, 'copy', [...confined, ...options], agentCommand)),
    ENTRY,
  );
}

/** A container that sees the processes of a node ends with that node, so it serves one question. */
async function writtenBy(site: Site, container: Container, below: string): Promise<readonly string[]> {
  if (stateOf(container.latest()) !== 'running') return [];
  const agent = startAgent(site, ['SYS_PTRACE', 'DAC_OVERRIDE'], [`--pid=container:${container.id}`]);
  return agent.call('filesOpenForWriting', below).finally(agent.close);
}

/** The named volumes that the run has created, and that only these containers write. */
export function openVolumes(site: Site, own: readonly Container[], all: readonly Container[]): Folders {
  const prefix = `${site.id}_`;
  const mounts = all.flatMap((container) =>
    container
      .latest()
      .Mounts.filter(({ RW }) => RW)
      .map((mount) => ({ container, ...mount })),
  );
  const writersOf = (volume: string) => mounts.filter(({ Name }) => Name === volume);
  function whyNot({ Type, Name = '' }: (typeof mounts)[number]): string | undefined {
    if (Type !== 'volume' || !Name.startsWith(prefix)) return 'only named volumes are rewound';
    const other = writersOf(Name).find(({ container }) => !own.includes(container));
    return other && `${other.container.node.name} writes to it too, so it is not rewound`;
  }
  const ofOwn = mounts.filter(({ container }) => own.includes(container));
  const leftOut = ofOwn
    .filter(whyNot)
    .map((mount) => ({ what: `${mount.Destination} of ${mount.container.node.name}`, why: whyNot(mount)! }));
  const volumes = [...new Set(ofOwn.filter((mount) => !whyNot(mount)).map(({ Name }) => Name!))];
  if (volumes.length === 0) return { folders: [], leftOut, close: async () => undefined };

  const agent = startAgent(
    site,
    ['CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'FSETID'],
    volumes.map((name) => `--volume=${name}:/volumes/${name}`),
  );
  const folders = volumes.map(
    (name): FolderControl => ({
      name: `the volume ${name.slice(prefix.length)}`,
      async scan(keeps, looksForWriters) {
        const writers = looksForWriters ? writersOf(name) : [];
        const open = await Promise.all(
          writers.map(({ container, Destination }) => writtenBy(site, container, Destination)),
        );
        return agent.call('scan', `/volumes/${name}`, keeps, open.flat());
      },
      restore: (changes) => agent.call('restore', `/volumes/${name}`, changes),
    }),
  );
  return { folders, leftOut, close: async () => void (await agent.close()) };
}
