// This file is a bundle of its own, so only a process that runs tests loads the parser.
import { type ParserPlugin, parse } from '@babel/parser';
import type { CallExpression, Node, Program } from '@babel/types';
import { CALL_HOOK, type CallSite } from './call-site.ts';

/** The place of a node in the code of a test. */
interface Scope {
  /** The test waits for the value of this expression, so it does nothing else during a pause. */
  readonly isWaitedFor: boolean;
  /** Only anonymous callbacks surround it, and none of them is a set-up. */
  readonly isOfBody: boolean;
}

type Insertion = readonly [from: number, to: number, text: string];

const isFunction = ({ type }: Node): boolean => /Function(Declaration|Expression)$|Method$/.test(type);
const SET_UP = /\b(before|after)(Each|All)?\b|\bextend\b|\bsuiteSetup\b|\bsetup\b/;

/**
 * Lets each callee pass the adapter whose result a test waits for: `await a.b(x)` becomes `await hook(site, a, "b")(x)`.
 * All lines keep their numbers. A file that cannot be parsed stays as it is.
 * @public the adapter and its loader require it
 */
export function rewriteCalls(source: string, isTypeScript: boolean): string {
  const insertions: Insertion[] = [];
  let wrapper: Node | undefined;
  const textOf = (node: Node): string => source.slice(node.start!, node.end!);

  function rewrite(call: CallExpression, site: CallSite): void {
    const { callee } = call;
    const head = `${CALL_HOOK}(${JSON.stringify(site)}, `;
    if (callee.type === 'MemberExpression') {
      const { object, property, computed } = callee;
      if (computed || property.type !== 'Identifier' || object.type === 'Super' || hasParentheses(callee)) return;
      // A comment may stand on either side of the dot.
      const between = source.slice(object.end!, property.start!);
      const dot =
        object.end! + between.replace(/\/\/.*|\/\*[\s\S]*?\*\//g, (text) => ' '.repeat(text.length)).indexOf('.');
      insertions.push([callee.start!, callee.start!, head], [dot, dot + 1, ', ']);
      insertions.push([property.start!, property.end!, `"${property.name}")`]);
    } else if (callee.type === 'SequenceExpression' || isPlainName(callee)) {
      insertions.push([callee.start!, callee.start!, `${head}(`], [callee.end!, callee.end!, '))']);
    }
  }

  function scopeOf(node: Node, parent: Node, scope: Scope): Scope {
    if (isFunction(node)) {
      const isCallback = parent.type === 'CallExpression' && !SET_UP.test(textOf(parent.callee).slice(-40));
      return { isWaitedFor: false, isOfBody: scope.isOfBody && (isCallback || node === wrapper) };
    }
    // Such a call may define a factory or a fixture.
    if (parent.type === 'VariableDeclarator' && node.type === 'CallExpression') return { ...scope, isOfBody: false };
    const isResult =
      parent.type === 'ArrowFunctionExpression' && parent.body === node && node.type !== 'BlockStatement';
    return isResult || waitsFor(parent) || parent.type === 'ReturnStatement' ? { ...scope, isWaitedFor: true } : scope;
  }

  function visit(node: Node, parent: Node, outer: Scope): void {
    const scope = scopeOf(node, parent, outer);
    if (node.type === 'CallExpression' && scope.isWaitedFor && !isInChain(node, parent))
      rewrite(node, { isAwaited: waitsFor(parent), isOfBody: scope.isOfBody });
    for (const child of Object.values(node).flat()) if (typeof child?.type === 'string') visit(child, node, scope);
  }

  try {
    const plugins: ParserPlugin[] = isTypeScript ? ['typescript', 'decorators-legacy'] : [];
    const options = { sourceType: 'unambiguous', allowReturnOutsideFunction: true, attachComment: false } as const;
    const { program } = parse(source, { ...options, plugins, allowAwaitOutsideFunction: true });
    wrapper = wrapperOf(program);
    visit(program, program, { isWaitedFor: false, isOfBody: true });
  } catch {
    return source;
  }
  let position = 0;
  const parts = insertions
    .sort(([one], [other]) => one - other)
    .map(([from, to, text]) => {
      const kept = source.slice(position, from);
      position = to;
      return kept + text;
    });
  return parts.join('') + source.slice(position);
}

/** Jest and Vitest put a function around the whole file. */
function wrapperOf({ body: [only, other] }: Program): Node | undefined {
  if (only?.type !== 'ExpressionStatement' || other !== undefined) return undefined;
  const [property] = only.expression.type === 'ObjectExpression' ? only.expression.properties : [];
  return property?.type === 'ObjectProperty' ? property.value : only.expression;
}

/** TypeScript turns `await` into `yield` for older targets. */
const waitsFor = ({ type }: Node): boolean => type === 'AwaitExpression' || type === 'YieldExpression';

const hasParentheses = (node: Node): boolean => node.extra?.parenthesized === true;

const isPlainName = (node: Node): boolean =>
  node.type === 'Identifier' && !/^(eval|require|expect|__vite_ssr_\w+|__vi_\w+)$/.test(node.name);

/** The result of `a.b()` in `a.b().c()` is a builder, unless it is a promise. */
const isInChain = (call: Node, parent: Node): boolean =>
  parent.type === 'MemberExpression' &&
  parent.object === call &&
  !(parent.property.type === 'Identifier' && /^(then|catch|finally)$/.test(parent.property.name));
