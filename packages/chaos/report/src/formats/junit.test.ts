import { readFileSync } from 'node:fs';
import { categoryNames, resultSchema } from '@qflow/core';
import { expect, test } from 'vitest';
import { junit } from './junit.ts';

const fixture = resultSchema.parse(
  JSON.parse(readFileSync(new URL('../../fixtures/result.json', import.meta.url), 'utf8')),
);
const rendered = (result: typeof fixture): string => junit.render(result)[0]!.content;

interface Rule {
  readonly in: readonly string[];
  readonly needs: readonly string[];
  readonly may: readonly string[];
}

/** What the schema of Jenkins' xUnit plugin (junit-10.xsd) says of the elements that are written here. */
const outcome: Rule = { in: ['testcase'], needs: [], may: ['type', 'message'] };
const rules: Readonly<Record<string, Rule>> = {
  testsuites: { in: [''], needs: [], may: ['name', 'time', 'tests', 'failures', 'errors'] },
  testsuite: {
    in: ['testsuites', 'testsuite'],
    needs: ['name', 'tests', 'failures', 'errors'],
    may: ['group', 'time', 'skipped', 'timestamp', 'hostname', 'id', 'package', 'file', 'log', 'url'],
  },
  testcase: { in: ['testsuite'], needs: ['name'], may: ['time', 'classname', 'group'] },
  failure: outcome,
  error: outcome,
  skipped: outcome,
};
const time = /^\d*(\.\d*)?$/;

/** Everything in the document that breaks a rule. */
function breaches(document: string): readonly string[] {
  const found: string[] = [];
  const open = [''];
  for (const [, closing, name = '', said = '', empty] of document.matchAll(
    /<(\/?)([a-z-]+)((?:\s+[a-z]+="[^"<]*")*)\s*(\/?)>/g,
  )) {
    if (closing === '/') {
      if (open.pop() !== name) found.push(`</${name}> closes another element`);
      continue;
    }
    const rule = rules[name];
    const attributes = new Map(
      [...said.matchAll(/([a-z]+)="([^"]*)"/g)].map(([, key = '', value = '']) => [key, value]),
    );
    const strange = [...attributes.keys()].filter(
      (key) => ![...(rule?.needs ?? []), ...(rule?.may ?? [])].includes(key),
    );
    const missing = (rule?.needs ?? []).filter((key) => !attributes.has(key));
    if (rule?.in.includes(open.at(-1) ?? '') !== true) found.push(`<${name}> stands in <${open.at(-1)}>`);
    found.push(
      ...strange.map((key) => `${name}.${key} is not allowed`),
      ...missing.map((key) => `${name}.${key} is missing`),
    );
    if (!time.test(attributes.get('time') ?? '')) found.push(`${name}.time is ${attributes.get('time')}`);
    if (empty !== '/') open.push(name);
  }
  return open.length === 1 ? found : [...found, `<${open.at(-1)}> is not closed`];
}

test("passes the schema of Jenkins' xUnit plugin, whatever there is to tell", () => {
  const long = { ...fixture, run: { ...fixture.run, durationMs: 12_345_678.9 } };
  const none = Object.fromEntries(
    categoryNames.map((name) => [name, { ...fixture[name], totalTests: 0, details: [] }]),
  );

  for (const result of [fixture, long, { ...fixture, ...none }]) expect(breaches(rendered(result))).toEqual([]);
});

test('the rules see what breaks them', () => {
  expect(breaches('<testsuites skipped="1"><testcase time="1 s"/></testsuites>')).toEqual([
    'testsuites.skipped is not allowed',
    '<testcase> stands in <testsuites>',
    'testcase.name is missing',
    'testcase.time is 1 s',
  ]);
});
