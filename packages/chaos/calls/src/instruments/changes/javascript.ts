import { type ParserPlugin, parse } from '@babel/parser';
import type { Class, Function as FunctionNode, Node, VariableDeclarator } from '@babel/types';
import { type SourceFunction, type SourceOutline, type SourceStatement, usedNamesIn } from './outline.ts';

const layoutKeys = new Set(['start', 'end', 'loc', 'range', 'extra']);
const MOST_NAME_CHARACTERS = 80;

const isFunction = (node: Node): node is FunctionNode =>
  /Function(Declaration|Expression)$|^(Object|Class\w*)Method$/.test(node.type);

/** Also inside a wrapper or a registration, as in `app.post('/', catching(async () => {}))`. */
const holdsFunction = (node: Node | null | undefined): boolean =>
  !!node && (isFunction(node) || (node.type === 'CallExpression' && node.arguments.some(holdsFunction)));

function pluginsFor(path: string): ParserPlugin[] {
  const language: ParserPlugin[] = path.endsWith('ts')
    ? ['typescript']
    : path.endsWith('tsx')
      ? ['typescript', 'jsx']
      : ['jsx'];
  return [...language, 'decorators-legacy', 'decoratorAutoAccessors'];
}

/** Also of TypeScript. @throws SyntaxError */
export function outlineOfJavaScript(source: string, path: string): SourceOutline {
  const functions: SourceFunction[] = [];
  const ifUsed = usedNamesIn(source);
  const sliceOf = (node: Node): string =>
    node.type === 'StringLiteral' ? node.value : source.slice(node.start!, node.end!);

  /** The name for the functions inside a node. */
  function nameIn(node: Node, name: string): string {
    if ('id' in node && node.id?.type === 'Identifier') return node.id.name;
    if ('key' in node) return [name, sliceOf(node.key)].filter(Boolean).join('.');
    if (node.type === 'AssignmentExpression') return sliceOf(node.left);
    if (node.type !== 'CallExpression' || name !== '') return name;
    const { callee } = node;
    const [first] = node.arguments;
    const method = callee.type === 'MemberExpression' ? callee.property : callee;
    return `${method.type === 'Identifier' ? method.name : ''}(${first?.type === 'StringLiteral' ? first.value : '…'})`;
  }

  const fieldsOf = (value: object, name: string, outer?: SourceFunction): string =>
    `{${Object.entries(value).flatMap(([key, part]) => (layoutKeys.has(key) ? [] : `${key}:${textOf(part, name, outer)}`))}}`;

  function textOf(value: unknown, around = '', outer?: SourceFunction): string {
    if (typeof value === 'bigint') return `${value}n`;
    if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? '';
    const node = value as Node;
    const name = nameIn(node, around).slice(0, MOST_NAME_CHARACTERS);
    if (!isFunction(node)) return fieldsOf(node, name, outer);
    const { decorators, ...rest } = { decorators: [], ...node };
    const body = (node.body.type === 'BlockStatement' && node.body.body[0]) || node.body;
    const lines = [node.loc!.start.line, body.loc!.start.line, node.loc!.end.line] as const;
    const one = { name: name || 'a function', outer, lines, text: '', decorators: '' };
    functions.push(one);
    [one.decorators, one.text] = [textOf(decorators, '', one), fieldsOf(rest, '', one)];
    return `function ${name}`;
  }

  function ofClass({ body, ...head }: Class): SourceStatement[] {
    const binds = head.id?.name;
    const members = body.body.map((member) => ({
      text: textOf(member, binds),
      isDefinition: holdsFunction('value' in member ? member.value : member),
    }));
    return [{ text: textOf(head) }, ...members].map((one) => ({ ...one, binds }));
  }

  function ofVariable(node: VariableDeclarator): SourceStatement[] {
    const { id, init } = node;
    if (id.type === 'Identifier')
      return [{ text: textOf(node), binds: holdsFunction(init) ? id.name : ifUsed(id.name) }];
    if (id.type !== 'ObjectPattern') return [{ text: textOf(node) }];
    const from = textOf(init);
    return id.properties.map((one) => ({
      text: textOf(one) + from,
      binds: ifUsed(sliceOf('value' in one ? one.value : one)),
    }));
  }

  function ofExpression(node: Node): SourceStatement[] {
    if (node.type !== 'AssignmentExpression') return [{ text: textOf(node), isDefinition: holdsFunction(node) }];
    const { left, right } = node;
    if (sliceOf(left) !== 'module.exports' || right.type !== 'ObjectExpression')
      return [{ text: textOf(node), isDefinition: holdsFunction(right) }];
    return right.properties.map((one) => ({
      text: textOf(one),
      binds: one.type === 'ObjectProperty' && one.shorthand ? sliceOf(one.key) : undefined,
      isDefinition: holdsFunction('value' in one ? one.value : one),
    }));
  }

  function statementsOf(node: Node): SourceStatement[] {
    if (Object(node).importKind === 'type' || Object(node).exportKind === 'type') return [];
    switch (node.type) {
      case 'TSInterfaceDeclaration':
      case 'TSTypeAliasDeclaration':
      case 'TSDeclareFunction':
        return [];
      case 'ImportDeclaration':
        if (node.specifiers.length === 0) return [{ text: textOf(node) }];
        return node.specifiers.map((one) => ({ text: textOf([one, node.source]), binds: ifUsed(one.local.name) }));
      case 'ExportNamedDeclaration':
        if (node.declaration) return statementsOf(node.declaration);
        return node.specifiers.map((one) => ({ text: textOf([one, node.source]), binds: sliceOf(one.exported) }));
      case 'ExportDefaultDeclaration':
        return statementsOf(node.declaration).map((one) => ({ ...one, binds: 'default' }));
      case 'FunctionDeclaration':
        return [{ text: textOf(node), binds: node.id?.name }];
      case 'ClassDeclaration':
        return ofClass(node);
      case 'VariableDeclaration':
        return node.declarations.flatMap(ofVariable);
      case 'ExpressionStatement':
        return ofExpression(node.expression);
      default:
        return [{ text: textOf(node) }];
    }
  }

  const { program } = parse(source, {
    sourceType: 'unambiguous',
    plugins: pluginsFor(path),
    attachComment: false,
    allowReturnOutsideFunction: true,
    errorRecovery: true,
  });
  return { functions, statements: program.body.flatMap(statementsOf) };
}
