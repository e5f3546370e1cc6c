import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { CALL_HOOK, type CallSite } from './call-site.ts';
import { rewriteCalls } from './rewrite.ts';

const PRELUDE = `const a = { n: 1, m(x = 0) { return this.n + x; }, self() { return this; } };
  const f = (x = 0) => x + 1;
  const it = (body) => body();
  const beforeEach = it;
`;

/** The value of the code, and the calls that have passed the hook. */
async function run(code: string) {
  const seen: string[] = [];
  function hook({ isAwaited, isOfBody }: CallSite, target: never, method?: string) {
    const callee: () => unknown = method === undefined ? target : target[method];
    seen.push([callee.name, isAwaited && 'awaited', isOfBody && 'body'].filter(Boolean).join(' '));
    return callee.bind(target);
  }
  const rewritten = rewriteCalls(code, false);
  expect(rewritten.split('\n')).toHaveLength(code.split('\n').length);
  const value = await runInNewContext(PRELUDE + rewritten, { [CALL_HOOK]: hook });
  expect(value).toEqual(await runInNewContext(PRELUDE + code));
  return seen;
}

test.for([
  ['it(async () => await f(1))', ['f awaited body']],
  ['it(async () => await (0, f)(1))', ['f awaited body']],
  ['it(async () => await (f)(1))', ['f awaited body']],
  ['it(async () => { const x = await a.m(f()); return x; })', ['m awaited body', 'f body']],
  ['it(async () => await a // a. b\n  .self()\n  /* . */ .m(2))', ['m awaited body']],
  ['it(async () => await (await a.self()).m(2))', ['self awaited body', 'm awaited body']],
  ['it(async () => await (null ?? a).m(2))', ['m awaited body']],
  ['it(async () => await a?.m(2) + await a["m"](2) + await (a.m)(2))', []],
  ['it(async () => { f(); const x = f(); return x; })', []],
  ['const made = it(async () => await f()); made', ['f awaited']],
  ['beforeEach(async () => await f())', ['f awaited']],
  ['async function helper() { return f(); }\nit(() => helper())', ['helper body', 'f']],
  ['it(async () => { const x = 2; return await eval("x"); })', []],
] as const)('%s', async ([code, calls]) => {
  expect(await run(code)).toEqual(calls);
});

test.for(['async (a) => {{ CODE }}', '({ "Object.<anonymous>": function (a) { CODE } })'])(
  '%s is no helper',
  (wrapper) => {
    expect(rewriteCalls(wrapper.replace('CODE', 'it(async () => await f())'), false)).toContain('"isOfBody":true');
  },
);

test('types stay, and so does a file that cannot be parsed', () => {
  expect(rewriteCalls('await a!.m<B>(c as D)', true)).toMatch(/^await \w+\(.*, a!, "m"\)<B>\(c as D\)$/);
  expect(rewriteCalls('await f(', false)).toBe('await f(');
});
