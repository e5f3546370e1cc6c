import { agentCommand, agentSession } from '@qflow/environments/containers/agent';
import { type Channel, type Engine, entryFile, SOCKET_VARIABLE } from '@qflow/host/programs';
import type { KeeperMethods } from './keeper/main.ts';
import { helperRun } from './labels.ts';

export type Keeper = Channel<KeeperMethods>;

/** One use of an engine: for an experiment, or for `doctor`. */
export interface Deployment {
  readonly id: string;
  readonly engine: Engine;
  /** The sidecar image. */
  readonly image: string;
}

const ENTRY = entryFile(import.meta.url, 'docker/keeper/bundle.js');

/** Its container is named after the project, which locks a second run out of that project. */
export async function startKeeper(deployment: Deployment, project: string): Promise<Keeper> {
  const { engine } = deployment;
  const socket = `--mount=type=bind,source=${engine.socket},target=/engine.sock`;
  const options = [`--name=${project}-chaos-keeper`, '--network=none', '--userns=host', '--cap-drop=ALL', socket];
  const keeper: Keeper = agentSession(engine.spawn(helperRun(deployment, 'keeper', options, agentCommand)), ENTRY);
  await keeper.call('start').catch(async ({ message }: Error) => {
    await keeper.close();
    throw new Error(
      message.includes('already in use')
        ? `another run is attached to the project "${project}"; wait for it, or run "qflow-chaos recover --env docker"`
        : `the keeper container, which removes faults when the run is lost, did not start: ${message}; if the engine's socket is not ${engine.socket}, name it in ${SOCKET_VARIABLE}`,
    );
  });
  return keeper;
}

/** Starts a stopped keeper, which finishes its undos and removes itself. Resolves with its last message. */
export async function rerunKeeper(engine: Engine, container: string): Promise<string> {
  const keeper: Keeper = agentSession(engine.spawn(['start', '--attach', '--interactive', container]), ENTRY);
  await keeper.close();
  return keeper.ended;
}
