// Copied beside the example own-plugin. Wraps its fault, so that the tool gets SIGKILL at the step that KILL_AT names.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';

const { default: plugin } = await import(`${process.cwd()}/plugin.ts`);

function reach(step) {
  if (step === process.env.KILL_AT) execFileSync('sh', ['kill.sh', String(process.pid)]);
}

/** Steps inside the undo: its programs kill the process that started them. */
function killing(name, { executable, arguments: words }) {
  const scripts = {
    [`before ${name}`]: 'sh kill.sh $PPID || exec "$@"',
    [`after ${name}`]: '"$@"; c=$?; sh kill.sh $PPID; exit $c',
  };
  return {
    executable: 'sh',
    arguments: ['-c', scripts[process.env.KILL_AT] ?? 'exec "$@"', 'sh', executable, ...words],
  };
}

const wrapped = (fault) => ({
  ...fault,
  async inject(cluster, victims, healing) {
    const captured = await fault.inject(cluster, victims, {
      async register(undo) {
        reach('before the journal');
        const registered = healing.register({
          ...undo,
          run: killing('undo', undo.run),
          verify: killing('verify', undo.verify),
        });
        while (!existsSync('state/qflow-chaos/commands')) await new Promise(setImmediate);
        reach('while the journal opens');
        await registered;
        reach('after the journal');
      },
    });
    reach('after the injection');
    return captured;
  },
  prove: (...given) => fault.prove(...given).finally(() => setImmediate(reach, 'while the fault lasts')),
  proveHealed: (...given) => fault.proveHealed(...given).finally(() => reach('after the removal')),
});

export default {
  ...plugin,
  experiments: plugin.experiments.map((experiment) => ({
    ...experiment,
    timeline: experiment.timeline.map((entry) => ({ ...entry, fault: wrapped(entry.fault) })),
  })),
};
