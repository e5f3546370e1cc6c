import { uniqBy } from 'es-toolkit/array';
import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import {
  type Command,
  type CommandControl,
  type CommandUndo,
  DEFAULT_COMMAND_TIMEOUT_MS,
  MAX_COMMAND_TIMEOUT_MS,
  type StartedProgram,
} from '../cluster/commands.ts';
import { describeSelection, type NodeSelection } from '../cluster/selection.ts';
import { Misuse } from '../settings/misuse.ts';
import type { Fault, Proof } from './fault.ts';
import { filledFor, whyNotFillable } from './victim-placeholders.ts';

/** Commands are a program and its arguments, with placeholders for the victim, such as `{name}` and `{pid}`. */
export interface CommandFaultOptions {
  readonly name: string;
  readonly nodes: NodeSelection;
  /** May return, or keep running until the fault is removed. */
  readonly inject: readonly string[];
  /** Exits with 0 while the fault is in effect, and with 1 otherwise. */
  readonly verify: readonly string[];
  /** Runs after `inject` was stopped. `SIGTERM`: stopping it is enough. */
  readonly undo: readonly string[] | 'SIGTERM';
  readonly directory?: string;
  readonly environment?: Readonly<Record<string, string>>;
  /** Variables of `environment` whose unknown braces are no mistake. */
  readonly keepBraces?: readonly string[];
  /** For the fault to take effect, for `undo` to return, and for the effect to end. Default 10 s, at most 60 s. */
  readonly timeoutMs?: number;
  /** The commands cannot destroy stored data, so they may run in production. */
  readonly safe?: boolean;
}

/** The commands for one victim. */
interface Commands {
  readonly inject: Command;
  readonly undo: CommandUndo & { readonly on: string; readonly verify: Command };
}

type Injected = Commands & { readonly started: StartedProgram };

const POLL_MS = 100;

const namesPid = (text: string): boolean => text.includes('{pid}');

/** Makes a fault of any tool. Its data holds no command, so results show no argument. @throws Misuse */
export function commandFault(options: CommandFaultOptions): Fault {
  const { name, nodes, inject, verify, undo, timeoutMs = DEFAULT_COMMAND_TIMEOUT_MS } = options;
  const invalid = whyInvalid(options, timeoutMs);
  if (invalid !== null) throw new Misuse(name, `fault "${name}": ${invalid}`);
  /** By the value that `inject` returned: one fault may be injected many times. */
  const injections = new WeakMap<object, readonly Injected[]>();
  const injectedBy = (captured: unknown): readonly Injected[] => {
    const found = injections.get(captured as object);
    if (found === undefined) throw new Error('it was not given the value that its injection returned');
    return found;
  };

  return {
    name,
    data: { kind: name, nodes },
    needs: [],
    safe: options.safe === true,
    needsNoProcess: ![inject, verify, undo, Object.values(options.environment ?? {})].flat().some(namesPid),
    nodes,
    timeoutMs,
    commands: {
      inject: line(inject),
      verify: line(verify),
      undo: undo === 'SIGTERM' ? 'SIGTERM to inject' : line(undo),
    },
    wording: { nodes: `hit by ${name}` },
    describe: () => `inject ${name} into ${describeSelection(nodes)}`,

    async inject(cluster, victims, healing) {
      const control = controlOf(cluster);
      const all = distinct(victims.map((node) => commandsFor(options, cluster, node)));
      await Promise.all(all.map((one) => requireAbsent(control, one, timeoutMs)));
      await Promise.all(all.map((one) => healing.register(one.undo)));
      const starting = all.map(async (one) => ({ ...one, started: await control.start(one.inject, one.undo) }));
      const captured = {};
      injections.set(captured, await Promise.all(starting));
      return captured;
    },

    async prove(cluster, _, captured) {
      const failures = await Promise.all(injectedBy(captured).map((one) => whyNoEffect(cluster, one, timeoutMs)));
      return proofOf(failures, 'failed before the injection, and succeeded after it');
    },

    async isInForce(cluster, captured) {
      const verified = injectedBy(captured).map(({ undo }) => controlOf(cluster).query(undo.verify, timeoutMs));
      return (await Promise.all(verified)).every(({ code }) => code !== 1);
    },

    // The undo has verified the removal. A tool that crashed meanwhile did not keep the fault up for the planned time.
    proveHealed: async (_cluster, _victims, captured) =>
      proofOf(injectedBy(captured).map(failureOf), 'failed again after the undo'),
  };
}

function whyInvalid(
  { inject, verify, undo, environment = {}, keepBraces }: CommandFaultOptions,
  timeoutMs: number,
): string | null {
  const commands = { inject, verify, ...(undo === 'SIGTERM' ? {} : { undo }) };
  const [bad] = Object.entries(commands).find(([, words]) => !Array.isArray(words) || !words[0]) ?? [];
  if (bad !== undefined) return `${bad} must be a list of a program and its arguments`;
  if (!(timeoutMs > 0 && timeoutMs <= MAX_COMMAND_TIMEOUT_MS))
    return `timeoutMs must be from 1 to ${MAX_COMMAND_TIMEOUT_MS}`;
  const values = Object.entries(environment).flatMap(([name, value]) => (keepBraces?.includes(name) ? [] : value));
  return whyNotFillable([...Object.values(commands).flat(), ...values].join(' '));
}

function controlOf({ commands, fingerprint }: Cluster): CommandControl {
  if (fingerprint !== undefined) throw new Error('commands cannot reach simulated nodes');
  if (commands === undefined) throw new Error('the place of this run cannot run commands');
  return commands;
}

function commandsFor(options: CommandFaultOptions, cluster: Cluster, node: ClusterNode): Commands {
  const { name, inject, verify, undo, directory, environment = {}, timeoutMs } = options;
  const fill = (text: string): string => filledFor(text, cluster, node);
  const program = ([executable = '', ...words]: readonly string[]): Command => ({
    executable: fill(executable),
    arguments: words.map(fill),
    directory,
    environment: Object.fromEntries(Object.entries(environment).map(([key, value]) => [key, fill(value)])),
  });
  const undoesByPid = [undo, Object.values(environment)].flat().some(namesPid);
  return {
    inject: program(inject),
    undo: {
      undo: 'command',
      fault: name,
      on: node.name,
      run: undo === 'SIGTERM' ? undefined : program(undo),
      verify: program(verify),
      timeoutMs,
      process: undoesByPid ? cluster.processes?.identityOf(node) : undefined,
    },
  };
}

/** Commands without placeholders are the same for all victims, and run once. */
const distinct = (all: readonly Commands[]): Commands[] =>
  uniqBy(all, ({ inject, undo }) => JSON.stringify([inject, undo.run, undo.verify]));

/** A `verify` that always succeeds shows nothing, and the undo would remove an effect that this run did not cause. */
async function requireAbsent(control: CommandControl, { undo }: Commands, timeoutMs: number): Promise<void> {
  const { code, summary } = await control.query(undo.verify, timeoutMs);
  if (code === null) throw new Error(`verify for ${undo.on} ${summary}`);
  if (code === 0) {
    throw new Error(`verify for ${undo.on} succeeded before the injection; it must fail unless the fault is in effect`);
  }
}

async function whyNoEffect(cluster: Cluster, injected: Injected, timeoutMs: number): Promise<string | null> {
  const { clock } = cluster;
  const { undo, started } = injected;
  const deadlineNs = clock.nowNs() + timeoutMs * 1e6;
  while (started.status() !== 'stopped') {
    const { code, summary } = await controlOf(cluster).query(undo.verify, timeoutMs);
    const failure = failureOf(injected);
    if (failure !== null || code === 0) return failure;
    if (clock.nowNs() >= deadlineNs) {
      return `no effect on ${undo.on} within the fault's timeout of ${timeoutMs} ms: verify ${summary}`;
    }
    await clock.sleep(POLL_MS);
  }
  return 'it was removed before it took effect';
}

function failureOf({ started, undo }: Injected): string | null {
  const status = started.status();
  return typeof status === 'string' || status.code === 0 ? null : `inject for ${undo.on} ${status.summary}`;
}

function proofOf(failures: readonly (string | null)[], verify: string): Proof {
  const reason = failures.find((failure) => failure !== null);
  return reason === undefined ? { proved: true, evidence: { verify } } : { proved: false, reason };
}

const line = (words: readonly string[]): string =>
  words.map((word) => (/^[^\s"']+$/.test(word) ? word : JSON.stringify(word))).join(' ');
