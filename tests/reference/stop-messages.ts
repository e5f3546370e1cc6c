import { readFileSync } from 'node:fs';
import { parseAst } from 'vitest/node';

/** Stands for a part of a message that only a run knows, such as the name of a file. */
export const GAP = '…';

export interface StopMessage {
  /** Its fixed words with gaps, or its code where it has no fixed word. */
  readonly text: string;
  readonly place: string;
}

// biome-ignore lint/suspicious/noExplicitAny: a node of ESTree has the fields of its `type`.
type Node = { readonly type: string; readonly [field: string]: any };

/** The texts of the parameters of a function, in one call of it. */
type Arguments = ReadonlyMap<string, readonly string[]>;

/** The tool reports these as its own defects, all with one message, or as an untested endpoint. */
const NO_STOP = /^(TypeError|RangeError|ReferenceError|SyntaxError|Untested)$/;
const NAMES_THE_TOOL = /^qflow-chaos: /;
const FEWEST_OWN_WORDS = 3;

const wordsIn = (text: string): number => text.match(/[a-z]{2,}/gi)?.length ?? 0;
const isFunction = (node: Node | undefined): boolean => /Function/.test(node?.type ?? '');

/**
 * Reads the messages with which these files of TypeScript can stop a run. A message stands in one of these:
 * - an error that is made, as in `throw new Misuse(flag, message)` or `super(message)`;
 * - a call of a helper that only makes an error of its parameters, as in `refuse(why)`;
 * - a mistake in a configuration, `{ path, message }`;
 * - a text that begins with the name of the tool.
 *
 * Constants and functions that give the words are followed, as far as they stand in these files.
 */
export function stopMessagesIn(files: readonly string[]): readonly StopMessage[] {
  const parents = new Map<Node, Node>();
  const sources = files.map((file) => {
    const code = readFileSync(file, 'utf8');
    const program: Node = parseAst(code, { lang: 'ts' });
    return { file, code, program, nodes: nodesBelow(program) };
  });
  const exported = sources.flatMap(({ program }) => program.body.filter((one: Node) => one.declaration));
  const calls = sources.flatMap(({ nodes }) => nodes.filter(({ type }) => type === 'CallExpression'));
  const called = new Set(calls.map(calleeOf));

  function nodesBelow(node: Node): readonly Node[] {
    const children = Object.values(node)
      .flat()
      .filter((child): child is Node => typeof child?.type === 'string');
    for (const child of children) parents.set(child, node);
    return [node, ...children.flatMap(nodesBelow)];
  }

  function functionAround(node: Node): Node | undefined {
    const parent = parents.get(node);
    return parent === undefined || isFunction(parent) ? parent : functionAround(parent);
  }

  /** The value of the constant, or the function, that an identifier names. */
  function definitionOf(identifier: Node): Node | undefined {
    if (identifier.type !== 'Identifier') return undefined;
    const among = (statements: readonly Node[]): Node | undefined => {
      const found = statements
        .map((statement) => statement.declaration ?? statement)
        .flatMap((statement) => statement.declarations ?? statement)
        .find(({ id }) => id?.name === identifier.name);
      return found?.init ?? found;
    };
    for (let scope = parents.get(identifier); scope !== undefined; scope = parents.get(scope)) {
      if (scope.params?.some(({ name }: Node) => name === identifier.name)) return undefined;
      const found = Array.isArray(scope.body) ? among(scope.body) : undefined;
      if (found !== undefined) return found;
    }
    return among(exported);
  }

  function calleeOf(call: Node): Node | undefined {
    const callee = definitionOf(call.callee);
    return isFunction(callee) ? callee : undefined;
  }

  const argumentsOf = (call: Node, callee: Node, given: Arguments): Arguments =>
    new Map(callee.params.map(({ name }: Node, at: number) => [name, textsOf(call.arguments[at], given)]));

  function resultsOf(callee: Node): readonly Node[] {
    if (callee.expression) return [callee.body];
    const returns = nodesBelow(callee).filter((one) => one.type === 'ReturnStatement');
    return returns.filter((one) => functionAround(one) === callee).map(({ argument }) => argument);
  }

  /** Each text that an expression can have. */
  function textsOf(node: Node | undefined, given: Arguments): readonly string[] {
    switch (node?.type) {
      case 'Literal':
        return typeof node.value === 'string' ? [node.value] : [];
      case 'TemplateLiteral':
        return textsOfTemplate(node, given);
      case 'ConditionalExpression':
        return [...textsOf(node.consequent, given), ...textsOf(node.alternate, given)];
      case 'LogicalExpression':
        return [...textsOf(node.left, given), ...textsOf(node.right, given)];
      case 'AwaitExpression':
        return textsOf(node.argument, given);
      case 'MemberExpression': {
        const table = node.computed ? definitionOf(node.object) : undefined;
        return table?.properties?.flatMap(({ value }: Node) => textsOf(value, given)) ?? [GAP];
      }
      case 'Identifier':
        return given.get(node.name) ?? textsOf(definitionOf(node), given);
      case 'CallExpression': {
        const callee = calleeOf(node);
        if (callee === undefined) return [GAP];
        if (callee === functionAround(node)) return [];
        return resultsOf(callee).flatMap((result) => textsOf(result, argumentsOf(node, callee, given)));
      }
      default:
        return [GAP];
    }
  }

  /** A sentence is one message, whichever details it gets. A mere frame, such as `${file}: ${why}`, is one for each. */
  function textsOfTemplate({ quasis, expressions }: Node, given: Arguments): readonly string[] {
    const pieces: readonly string[] = quasis.map(({ value }: Node) => value.cooked);
    const isFrame = wordsIn(pieces.join(' ').replace(NAMES_THE_TOOL, '')) < FEWEST_OWN_WORDS;
    let texts = pieces.slice(0, 1);
    for (const [at, expression] of (expressions as readonly Node[]).entries()) {
      const values = textsOf(expression, given);
      const fillings = values.length === 1 || (isFrame && values.length > 1) ? values : [GAP];
      texts = texts.flatMap((text) => fillings.map((filling) => text + filling + pieces[at + 1]));
    }
    return texts;
  }

  /** The expression with the message of an error that is made here. */
  function messageOfError(node: Node | undefined): Node | undefined {
    if (node?.callee?.type === 'Super') return node.arguments[0];
    if (node?.type !== 'NewExpression') return undefined;
    const { name = '' } = node.callee;
    const isError = /(Error|Misuse)$/.test(name) || parents.get(node)?.type === 'ThrowStatement';
    const ownClass = definitionOf(node.callee);
    const hasOwnWords = ownClass !== undefined && nodesBelow(ownClass).some(({ type }) => type === 'Super');
    return isError && !hasOwnWords && !NO_STOP.test(name) ? node.arguments[name === 'Misuse' ? 1 : 0] : undefined;
  }

  /** The same, for a function that does nothing else than make an error of its parameters. */
  function messageOfHelper(helper: Node | undefined): Node | undefined {
    if (helper === undefined || helper.params.length === 0) return undefined;
    const isNamed = helper.id || parents.get(helper)?.type === 'VariableDeclarator';
    const statements = helper.expression ? [{ argument: helper.body }] : helper.body.body;
    return isNamed && statements.length === 1 ? messageOfError(statements[0].argument) : undefined;
  }

  function messagesAt(node: Node): readonly string[] | undefined {
    const none: Arguments = new Map();
    const ofError = messageOfError(node);
    const around = functionAround(node);
    // The calls of a helper give its messages.
    if (ofError) return ofError === messageOfHelper(around) && called.has(around) ? undefined : textsOf(ofError, none);
    if (node.type === 'CallExpression') {
      const helper = calleeOf(node);
      const message = messageOfHelper(helper);
      return message && textsOf(message, argumentsOf(node, helper!, none));
    }
    if (node.type === 'ObjectExpression') {
      const property = (name: string) => node.properties.find(({ key }: Node) => key?.name === name)?.value;
      return property('path') && property('message') && textsOf(property('message'), none);
    }
    const start = node.type === 'TemplateLiteral' ? node.quasis[0].value.cooked : node.value;
    return typeof start === 'string' && NAMES_THE_TOOL.test(start) ? textsOf(node, none) : undefined;
  }

  return sources.flatMap(({ file, code, nodes }) =>
    nodes.flatMap((node) => {
      const texts = messagesAt(node);
      if (texts === undefined) return [];
      const place = `${file}:${code.slice(0, node.start).split('\n').length}`;
      const worded = texts.filter((text) => wordsIn(text.replace(NAMES_THE_TOOL, '')) > 1);
      return (worded.length > 0 ? worded : [code.slice(node.start, node.end)]).map((text) => ({ text, place }));
    }),
  );
}

/** An adapter runs among the user's code, so its own errors name the tool. This reads any language. */
export const signedMessagesIn = (files: readonly string[]): readonly StopMessage[] =>
  files.flatMap((file) =>
    [...readFileSync(file, 'utf8').matchAll(/(?<=Error\(.*)qflow.chaos .+?(?=["'`]\)|["'`], \w)/gi)].map(([text]) => ({
      text: text.replaceAll(/(:?\$?\{.*?\})+/g, GAP),
      place: file,
    })),
  );

/**
 * The message that a quote stands for: the shortest one that has its words in that order.
 * So a vague quote does not cover a new message that only begins like an old one.
 */
export function messageQuotedBy(quote: string, messages: readonly StopMessage[]): string | undefined {
  const pieces = quote.split(GAP).map((piece) => piece.trim().replaceAll(/[^\w ]/g, '\\$&'));
  const pattern = new RegExp(pieces.join('.*'), 's');
  const fitting = messages.map(({ text }) => text).filter((text) => pattern.test(text));
  return fitting.sort((one, other) => one.length - other.length)[0];
}
