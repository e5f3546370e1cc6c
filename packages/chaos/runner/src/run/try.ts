import { join } from 'node:path';
import { describeCalls } from '@qflow/calls';
import { type Client, type Cluster, Misuse, messageOf, type Outcome, type PlannedOperation } from '@qflow/core';
import { applicationOf } from '@qflow/systems';
import { selectionOf } from '../request/endpoints.ts';
import { fitting } from '../request/fitting.ts';
import { shownPath } from '../results/run-directory.ts';
import { ifAdmitted } from './admission.ts';
import type { Mode } from './mode.ts';
import { onStage } from './stage.ts';
import { TRIAL_LOGS } from './trial-logs.ts';

/** Starts the system, sends each step and operation once, and prints the requests with their responses. It injects no fault. */
export const tryOnly: Mode = async (invocation) => {
  const { request, flags, io, directory } = invocation;
  const { hosting, requests } = applicationOf(request.target)?.application ?? {};
  const ofPlans = (hosting?.tests ?? requests?.traffic) ? [] : (['shard', 'since'] as const);
  const other = (['dryRun', 'quick', 'seeds', ...ofPlans] as const).find((flag) => flags[flag] !== undefined);
  if (other !== undefined)
    throw new Misuse('--try', `--try runs no experiment; leave out --${other.replace('R', '-r')}`);
  if (request.own === null)
    throw new Misuse('--try', '--try tests the description of a system; add --config chaos.yaml');
  if (request.production !== undefined)
    throw new Misuse('--try', '--try would send requests past the guards of production; try the file on a copy');

  const lines: (readonly [label: string, text: string])[] = [];
  const told = new Set<string>();
  const tell = (label: string, text: string, gist = text): void => {
    // A request is repeated until the system is ready, or an item shows.
    if (!told.has(`${label} ${gist}`)) lines.push([label, text]);
    told.add(`${label} ${gist}`);
  };
  applicationOf(request.target)?.stepListeners.add(tell);
  const watched = (client: Client): Client => ({
    async apply(operation, withinMs) {
      const outcome = await client.apply(operation, withinMs);
      tell(operation.f, textOf(operation, outcome), outcome.type === 'ok' ? undefined : outcome.error);
      return outcome;
    },
    close: () => client.close(),
  });
  const logs = shownPath(join(directory.path, TRIAL_LOGS), io.workingDirectory);
  const trial = { ...request, selection: selectionOf(flags, request), baseline: request.rules.baseline, logs };
  let calls: readonly string[] = [];
  let problem: string | undefined;
  const inspect = async (cluster: Cluster, signal: AbortSignal): Promise<void> => {
    try {
      ({ lines: calls, problem } = await describeCalls(trial, cluster, signal, (line) => io.out(`\n${line}\n`)));
    } catch (thrown) {
      signal.throwIfAborted();
      problem = messageOf(thrown);
    }
  };
  // The lines wait for the end, since a response may hold a secret that the mask learns only from it.
  const print = (): void => {
    const width = Math.max(...lines.map(([label]) => label.length));
    for (const [label, text] of lines.splice(0)) io.out(`  ${label.padEnd(width)}  ${request.mask.text(text)}\n`);
    for (const line of calls) io.out(`${line}\n`);
  };
  return ifAdmitted(invocation, (run) =>
    onStage(run, {
      subject: 'a trial without faults',
      experiments: [],
      isBrief: hosting?.tests !== undefined,
      trial: {
        watched: hosting?.tests ? (client) => client : watched,
        inspect,
        onEnd: print,
        keepsLogs: hosting?.tests !== undefined,
      },
      async perform({ note }) {
        if (run.first === undefined)
          problem = `no experiment would run: ${(await fitting(request)).obstacles[0]?.reason}`;
        if (hosting?.tests) note(`Logs: ${logs}`);
        if (problem === undefined)
          note(
            hosting?.tests
              ? 'No case has run. Leave out --try to run them.'
              : 'The description works. No fault was injected.',
          );
        else io.error(`qflow-chaos: ${request.mask.text(problem)}\n`);
        return problem === undefined ? 0 : 3;
      },
    }),
  );
};

function textOf({ key = '', value }: PlannedOperation, outcome: Outcome & { readonly transcript?: string }): string {
  const { exchange, transcript } = outcome;
  const remark = Object(value).like === undefined ? '' : ' (never written)';
  if (exchange !== undefined) return `${exchange.request} → ${exchange.response}${remark}`;
  return transcript ?? `${key} → ${outcome.type === 'ok' ? JSON.stringify(outcome.value) : outcome.error}`;
}
