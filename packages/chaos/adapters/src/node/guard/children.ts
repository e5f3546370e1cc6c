// A child or a thread with an environment of its own would connect past the adapter.
import processes from 'node:child_process';
import { delimiter, join } from 'node:path';
import threads from 'node:worker_threads';
import { SETTINGS_VARIABLE } from '../../contract.ts';
import { canPreload, preloadOption } from '../../launch/preload.ts';
import { type Internal, wrap } from '../hooks/wrap.ts';
import { isUnderTests, mayRefuse, settings } from '../tool/settings.ts';
import { RELAY_VARIABLE, TURN_VARIABLE } from '../tool/variables.ts';

const PYTHON = join(__dirname, 'python');

function withAdapter(variables: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const { NODE_OPTIONS: own = '', PYTHONPATH: folders = '' } = variables;
  const NODE_OPTIONS = own.includes(__filename) ? own : `${preloadOption(__filename)} ${own}`.trim();
  const turn = process.env[TURN_VARIABLE] && { [TURN_VARIABLE]: '1' };
  const forNode = { [SETTINGS_VARIABLE]: JSON.stringify(settings), ...turn, ...variables, NODE_OPTIONS };
  if (!mayRefuse) return forNode;
  const trustFile = settings.egress?.trustFile;
  const PYTHONPATH = folders.includes(PYTHON) ? folders : [PYTHON, folders].filter(Boolean).join(delimiter);
  return { ...(trustFile && { NODE_EXTRA_CA_CERTS: trustFile }), ...forNode, PYTHONPATH };
}

/** `spareChildren` sees only the asynchronous starts of a server. */
function canLoad(args: Internal[], { env, uid }: Internal): boolean {
  const words: string[] = args.flat().filter((one) => typeof one === 'string');
  return isUnderTests || (!uid && canPreload({ executable: String(args[0]), arguments: words, environment: env }));
}

export function followChildren(): void {
  wrap(processes.ChildProcess.prototype, 'spawn', (spawn, [options]) => {
    const { envPairs = [] } = options;
    const variables = withAdapter(Object.fromEntries(envPairs.map((pair: string) => pair.split(/=(.*)/s))));
    return spawn({ ...options, envPairs: Object.entries(variables).map((pair) => pair.join('=')) });
  });
  for (const name of ['spawnSync', 'execSync', 'execFileSync']) {
    wrap(processes, name, (run, args) =>
      run(...args.map((one) => (one?.env && canLoad(args, one) ? { ...one, env: withAdapter(one.env) } : one))),
    );
  }
}

export function followThreads(): void {
  threads.Worker = new Proxy(threads.Worker, {
    construct(Worker, [file, options], subclass) {
      const env = options?.env;
      const isReplaced = env && typeof env === 'object' && !env[RELAY_VARIABLE];
      return Reflect.construct(Worker, [file, isReplaced ? { ...options, env: withAdapter(env) } : options], subclass);
    },
  });
}
