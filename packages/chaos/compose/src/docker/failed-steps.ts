import { type Engine, ProgramFailed } from '@qflow/host/programs';

/** The classic builder keeps the container of a failed step. It has no label, and Compose cannot ask for its removal. */
export async function removeFailedSteps(engine: Engine, { cause }: Error): Promise<void> {
  if (!(cause instanceof ProgramFailed)) return;
  const steps = `${cause.output}\n${cause.errors}`.match(/(?<=^ ---> Running in )[0-9a-f]{12}$/gm);
  // The containers of the other steps are gone already.
  if (steps !== null) await engine.run(['rm', '--volumes', ...steps]).catch(() => undefined);
}
