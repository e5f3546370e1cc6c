import { setTimeout as sleep } from 'node:timers/promises';
import { type Engine, linesOf } from '@qflow/host/programs';
import { rerunKeeper } from '../keeper.ts';
import { OWNER_LABEL, ROLE_LABEL } from '../labels.ts';

const kinds = {
  container: { list: ['--all'], name: '{{.Names}}', state: '{{.State}}', remove: ['--force', '--volumes'] },
  network: { list: [], name: '{{.Name}}', state: '', remove: [] },
  volume: { list: [], name: '{{.Name}}', state: '', remove: [] },
};
const ATTEMPTS = 5;

/** The containers, networks and volumes of one deployment, or of all. */
export async function labelled(engine: Engine, deployment?: string) {
  const filter = `--filter=label=${OWNER_LABEL}${deployment === undefined ? '' : `=${deployment}`}`;
  const lists = Object.entries(kinds).map(async ([kind, fields]) => {
    const format = `--format=${fields.name} {{.Label "${OWNER_LABEL}"}} {{.Label "${ROLE_LABEL}"}} ${fields.state}`;
    return linesOf(await engine.run([kind, 'ls', ...fields.list, filter, format])).map((line) => {
      const [name = '', owner = '', role, state] = line.split(' ');
      return { kind, name, owner, role, state };
    });
  });
  return (await Promise.all(lists)).flat();
}

/** Removes the faults of a deployment, then all that it created. @throws Error unless nothing is left */
export async function sweep(engine: Engine, deployment: string): Promise<void> {
  let cause = '';
  // Helpers remove themselves meanwhile, so only the next listing tells whether a command has failed.
  const attempt = (words: readonly string[], found: readonly { readonly name: string }[]) =>
    found.length > 0 &&
    engine.run([...words, ...found.map(({ name }) => name)]).catch(({ message }: Error) => {
      cause = message;
    });

  for (let round = 0; ; round++) {
    const found = await labelled(engine, deployment);
    if (found.length === 0) return;
    if (round === ATTEMPTS) throw new Error(`the ${found[0]!.kind} ${found[0]!.name} is left: ${cause}`);
    await attempt(
      ['stop', '-t', '20'],
      found.filter(({ role }) => role === 'keeper' || role === 'sidecar'),
    );
    // A keeper that has ever run may hold open undos.
    const keeper = found.find(({ role, state }) => role === 'keeper' && state !== 'created');
    for (const [kind, { remove }] of Object.entries(kinds)) {
      await attempt(
        [kind, 'rm', ...remove],
        found.filter((one) => one.kind === kind && one !== keeper),
      );
    }
    if (keeper?.state === 'exited') cause = await rerunKeeper(engine, keeper.name);
    await sleep(round * 200);
  }
}
