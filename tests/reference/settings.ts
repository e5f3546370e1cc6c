import { addRunFlags } from '../../packages/chaos/command/src/flags.ts';
import {
  defaultStopConditions,
  describeStop,
  type StopCondition,
  uncared,
} from '../../packages/chaos/core/src/experiment/stop-condition.ts';
import { sources } from '../../packages/chaos/core/src/settings/resolve.ts';
import { allowedAt, namesAt } from '../../packages/chaos/runner/src/configuration/allowed.ts';
import { configurationSchema } from '../../packages/chaos/runner/src/configuration/schema.ts';
import { code, page, table } from './markdown.ts';

/** What the reference needs to know of a flag. */
interface Option {
  readonly flags: string;
  readonly long?: string;
  readonly description: string;
  readonly hidden: boolean;
}

/** Keys of a file whose flag has another name. */
const flagOf: Readonly<Record<string, string>> = { environment: '`--env`', experiments: 'the names after `run`' };

/** Values that the schema leaves to others to check. */
const valuesOf: Readonly<Record<string, string>> = {
  duration: 'a time such as 90s; a bare number counts milliseconds',
  environment: 'processes, namespaces, simulation, or one of a plugin',
  plugins: 'a list of files and packages; see [plugins](../plugins.md)',
  experiments: 'a list of suites and experiments',
  report: 'a list of html, junit, markdown, csv',
  target: 'a name, a file, or a description',
  alerts: 'a list of who is told',
  probes: 'names with a command or an address',
};

/** One condition of each kind, to describe it by: those that are watched by default as they are. */
const examples: readonly StopCondition[] = [
  ...defaultStopConditions,
  uncared,
  { stop: 'error-rate-above', ceiling: 0.2, forMs: 2_000 },
  { stop: 'latency-above', ms: 500, forMs: 2_000 },
  { stop: 'probe', probe: 'queue', above: 1_000 },
];

export function settingsPage(): string {
  const all: Option[] = [];
  addRunFlags({ addOption: (option: Option) => all.push(option), optionsGroup: () => undefined } as never);
  const flags = all.filter(({ hidden }) => !hidden);
  const byFlag = Object.values(sources);
  const variableOf = (flag: string | undefined) => byFlag.find((source) => source.flag === flag)?.variable;
  const keys = Object.keys(configurationSchema.shape);

  return page(
    '# Settings',
    'A flag wins over a variable, a variable over the file, and the file over the default. `--config FILE` names the file, in YAML or JSON.',
    '## Flags of `run`',
    table(
      ['flag', 'variable', 'what it does (default)'],
      flags.map(({ flags: said, long, description }) => {
        const variable = variableOf(long);
        return [code(said), variable === undefined ? '' : code(variable), description];
      }),
    ),
    '`CHAOS_DURATION` counts milliseconds. `npx qflow-chaos COMMAND --help` prints the flags of the other commands.',
    '## In the file',
    '```yaml\nexperiments: [nodes/leader-failure, network]\nenvironment: processes\nfailureRate: 0.2\nduration: 30s\nblastRadius: 0.3\nreport: [html, junit]\n```',
    table(
      ['key', 'values', 'same as'],
      keys.map((key) => [
        code(key),
        valuesOf[key] ?? allowedAt(configurationSchema, [key], undefined) ?? '',
        flagOf[key] ?? (flags.some(({ long }) => long === dashed(key)) ? code(dashed(key)) : ''),
      ]),
    ),
    `\`target\` [describes a system of your own](../describing-a-system.md). \`safety\` takes ${namesAt(configurationSchema, ['safety'], undefined).map(code).join(', ')}; [safety](../safety.md) shows them with \`probes\` and \`alerts\`.`,
    '## Stop conditions',
    'A run watches those marked \\* unless its experiment names others. `safety.stopConditions` adds to them.',
    table(
      ['as data', 'stops the run when'],
      examples.map((one) => [
        `${code(JSON.stringify(one))}${one === uncared || defaultStopConditions.includes(one) ? ' \\*' : ''}`,
        describeStop(one),
      ]),
    ),
  );
}

const dashed = (key: string): string => `--${key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
