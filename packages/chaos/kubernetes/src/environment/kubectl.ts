import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import type { Command } from '@qflow/core';
import { type ProgramFailed, runProgram } from '@qflow/host';

const TIMEOUT_MS = 30_000;
/** The variables that kubectl and the login plugins of the large clouds read. */
const LOGIN_VARIABLES = /^(KUBECONFIG$|AWS_|AZURE_|CLOUDSDK_|GOOGLE_APPLICATION_|(HTTPS|NO)_PROXY$)/i;

const groups: Readonly<Record<string, string>> = {
  deployments: 'apps',
  statefulsets: 'apps',
  poddisruptionbudgets: 'policy',
  leases: 'coordination.k8s.io',
};

export const groupOf = (resource: string): string => groups[resource] ?? '';

export class KubectlFailed extends Error {
  override readonly name = 'KubectlFailed';
  /** The API server's reason, such as `NotFound`. */
  readonly reason: string | undefined;

  constructor(stderr: string) {
    const lines = stderr.split('\n').filter((line) => line.trim() !== '' && !/^([EWI]\d{4} |Warning:)/.test(line));
    const message = lines.slice(0, 3).join(' ');
    super(message.replace(/^(error|Error from server( \(\w+\))?): /, '').slice(0, 600));
    this.reason = /^Error from server \((\w+)\)/.exec(message)?.[1];
  }
}

/** For `catch`: turns these reasons of the API server into null. */
export const nullOn =
  (...reasons: readonly string[]) =>
  (error: unknown): null => {
    if (error instanceof KubectlFailed && reasons.includes(error.reason ?? '')) return null;
    throw error;
  };

/** Runs kubectl. Every call names the context, so a change of the current one cannot redirect a run. */
export class Kubectl {
  readonly context: string;
  /** Absent: the whole cluster. */
  readonly namespace: string | undefined;

  constructor(context: string, namespace?: string) {
    // To kubectl, an empty name means the current context.
    if (context === '') throw new RangeError('the context needs a name');
    this.context = context;
    this.namespace = namespace;
  }

  in(namespace: string | undefined): Kubectl {
    return new Kubectl(this.context, namespace);
  }

  /** The process has a session of its own: Ctrl-C must not end the calls that remove faults. */
  spawn(words: readonly string[]): ChildProcessWithoutNullStreams {
    const child = spawn('kubectl', this.#arguments(words), { detached: true });
    child.stdin.on('error', () => undefined);
    child.on('error', () => undefined);
    return child;
  }

  /** The same call for an undo journal. */
  command(words: readonly string[]): Command {
    const variables = Object.entries(process.env).filter(([name]) => LOGIN_VARIABLES.test(name));
    const environment = Object.fromEntries(variables.map(([name, value = '']) => [name, value]));
    return { executable: 'kubectl', arguments: this.#arguments(words), environment };
  }

  /** Resolves with the standard output. @throws KubectlFailed */
  async run(words: readonly string[], input?: object): Promise<string> {
    const options = { input: JSON.stringify(input), withinMs: TIMEOUT_MS, variables: process.env };
    try {
      return (await runProgram(['kubectl', ...this.#arguments(words)], options)).output;
    } catch (error) {
      const { failure, isMissing, errors, message } = error as ProgramFailed;
      if (isMissing) throw new KubectlFailed('kubectl is not on the PATH; install it');
      if (failure.kind === 'timeout') {
        throw new KubectlFailed(`context ${this.context} did not respond in ${TIMEOUT_MS / 1_000} s`);
      }
      throw new KubectlFailed((failure.kind === 'exit' && errors) || `kubectl failed: ${message}`);
    }
  }

  /** @param path such as `pods` or `pods/web-0/eviction` */
  url(path: string, query: Readonly<Record<string, string>> = {}): string {
    const group = groupOf(path.split('/')[0]!);
    const scope = this.namespace === undefined ? '' : `/namespaces/${this.namespace}`;
    return `${group === '' ? '/api' : `/apis/${group}`}/v1${scope}/${path}?${new URLSearchParams(query)}`;
  }

  /** Raw calls skip kubectl's discovery and its decoding, which takes seconds for a thousand pods. */
  async get<Result>(path: string, query?: Readonly<Record<string, string>>): Promise<Result> {
    return JSON.parse(await this.run(['get', '--raw', this.url(path, query)]));
  }

  async list<Item>(resource: string, labelSelector = ''): Promise<readonly Item[]> {
    return (await this.get<{ items: Item[] }>(resource, { labelSelector })).items;
  }

  async create<Result>(path: string, body: object): Promise<Result> {
    return JSON.parse(await this.run(['create', '--raw', this.url(path), '-f', '-'], body));
  }

  async delete(path: string, preconditions: { readonly uid: string; readonly resourceVersion?: string }) {
    await this.run(['delete', '--raw', this.url(path), '-f', '-'], { preconditions });
  }

  async patch(path: string, patch: object): Promise<void> {
    await this.run(patchWords(path, patch));
  }

  #arguments(words: readonly string[]): string[] {
    const scope = this.namespace === undefined ? [] : [`--namespace=${this.namespace}`];
    return [`--context=${this.context}`, ...scope, ...words];
  }
}

/** A list is a JSON patch, and an object a strategic merge patch. */
export const patchWords = (path: string, patch: object): readonly string[] => [
  'patch',
  path,
  `--type=${Array.isArray(patch) ? 'json' : 'strategic'}`,
  `--patch=${JSON.stringify(patch)}`,
];

/** `kubectl create -o json` prints one indented document for each object. */
export const documentsIn = <Item>(output: string): readonly Item[] =>
  JSON.parse(`[${output.replace(/^}\s*^{/gm, '},{')}]`);
