import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findingsIn, findingsOf, resultSchema } from '@qflow/core';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { project } from '../run.ts';

/** The state of the code, the tests and the configuration in one run. */
interface Variant {
  readonly hasBug: boolean;
  readonly tests?: 'short' | 'reversed';
  readonly traffic?: object;
  /** Of the target. */
  readonly keys?: object;
  readonly accept?: readonly object[];
}

export const bug: Variant = { hasBug: true };
export const twin: Variant = { hasBug: false };

function targetOf(names: readonly string[], { hasBug, tests, traffic, keys }: Variant) {
  const role = (name: string) => [process.execPath, join(import.meta.dirname, 'main.mjs'), name, ...names];
  const sendsMail = names.includes('mail') || names.includes('renewal');
  return {
    start: role('server'),
    before: role('migrate'),
    services: { db: 'postgres', ...(sendsMail && { mail: { start: role('mail'), env: { PORT: '{port}' } } }) },
    env: { BUG: hasBug ? '1' : '0', PORT: '{port}', DATABASE_URL: '{db}', ...(sendsMail && { MAIL_URL: '{mail}' }) },
    traffic: { run: [role('tests')], env: { BASE_URL: '{url}', TESTS: tests ?? 'all' }, ...traffic },
    promises: { within: '1s' },
    // Only a restart empties the cache of that scenario.
    ...(!names.includes('sessionCache') && { restarts: false }),
    ...keys,
  };
}

/** One application made of the named scenarios of this folder. Each run has another seed. */
export function application(suite: 'races' | 'calls', ...names: readonly string[]) {
  const place = project({});
  const file = join(place.cwd, 'known.yaml');
  let seed = 0;

  async function run(variant: Variant, ...flags: readonly string[]) {
    const config = { target: targetOf(names, variant), experiments: [suite], accept: variant.accept };
    writeFileSync(join(place.cwd, 'chaos.json'), JSON.stringify(config));
    const { status, said, out, endpoints, details } = await place.run(`--seed=${++seed}`, ...flags);
    expect(details, said).not.toEqual([]);
    const result = resultSchema.parse(JSON.parse(readFileSync(join(out, 'result.json'), 'utf8')));
    const findings = findingsIn(details).map(({ occurrences, ...finding }) => ({
      ...findingsOf(occurrences[0].check)[0],
      ...finding,
    }));
    const at = (endpoint: string) => findings.filter((one) => one.endpoints?.includes(endpoint));
    return {
      status,
      said: said.replace(/\s+/g, ' '),
      endpoints,
      findings,
      cases: details.flatMap(({ cases = [] }) => cases.map(({ name, outcome }) => `${outcome} ${name}`)),
      failures: findings.filter((one) => one.status === 'new'),
      failuresAt: (endpoint: string) => at(endpoint).filter((one) => one.status === 'new'),
      /** The distinct statuses of an endpoint's findings. */
      gradesAt: (endpoint: string) => [...new Set(at(endpoint).map((one) => one.status))].sort(),
      pathsOf: (endpoint: string) => result.endpoints?.find(({ name }) => name === endpoint)?.paths ?? [],
    };
  }

  const gate = (variant: Variant, ...flags: readonly string[]) => run(variant, '--baseline', 'known.yaml', ...flags);

  async function update(variant: Variant, ...flags: readonly string[]) {
    const ended = await gate(variant, '--update-baseline', ...flags);
    expect(ended.status, ended.said).toBe(0);
    return ended;
  }
  return { cwd: place.cwd, file, run, gate, update, known: () => parse(readFileSync(file, 'utf8')) };
}

/** Matches a run with nothing new and nothing fixed. */
export const unchanged = { status: 0, failures: [], said: expect.not.stringContaining('is fixed') };
