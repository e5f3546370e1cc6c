import type { SyntaxNode } from '@lezer/common';
import { parser } from '@lezer/python';
import { type SourceFunction, type SourceOutline, type SourceStatement, usedNamesIn } from './outline.ts';

const isDocstring = ({ name, firstChild }: SyntaxNode): boolean =>
  name === 'ExpressionStatement' && firstChild?.name === 'String' && firstChild.nextSibling === null;

function partsOf(node: SyntaxNode): SyntaxNode[] {
  const parts = [];
  for (let part = node.firstChild; part; part = part.nextSibling) parts.push(part);
  const isLayout = ({ name }: SyntaxNode): boolean =>
    name === 'Comment' || (name === ',' && /^(Arg|Param)List$/.test(node.name));
  return parts.filter((part) => !isLayout(part) && !isDocstring(part));
}

const undecorated = (node: SyntaxNode): SyntaxNode => (node.name === 'DecoratedStatement' ? node.lastChild! : node);

/** @throws SyntaxError */
export function outlineOfPython(written: string): SourceOutline {
  // The grammar lacks a `yield` without a value.
  const source = written
    .replace(/^\uFEFF/, '')
    .replaceAll('\r\n', '\n')
    .replace(/\byield(?= *(#|$))/gm, 'yield None');
  const functions: SourceFunction[] = [];
  const ifUsed = usedNamesIn(source);
  const starts = [0, ...Array.from(source.matchAll(/\n/g), ({ index }) => index + 1)];
  const lineAt = (offset: number): number => starts.findLastIndex((start) => start <= offset) + 1;
  const sliceOf = ({ from, to }: SyntaxNode): string => source.slice(from, to);
  const nameOf = (node: SyntaxNode): string => sliceOf(node.getChild('VariableName')!);

  function textOf(node: SyntaxNode, prefix: string, outer?: SourceFunction): string {
    const own = undecorated(node);
    if (own.name === 'FunctionDefinition' || own.name === 'LambdaExpression') return define(node, prefix, outer);
    if (node.firstChild === null || node.name.endsWith('String')) return sliceOf(node);
    const inner = node.name === 'ClassDefinition' ? `${prefix}${nameOf(node)}.` : prefix;
    return `${node.name}(${partsOf(node).map((part) => textOf(part, inner, outer))})`;
  }

  function define(node: SyntaxNode, prefix: string, outer?: SourceFunction): string {
    const own = undecorated(node);
    const body = own.getChild('Body');
    const name = prefix + (body ? nameOf(own) : 'lambda');
    const lines = [lineAt(node.from), lineAt(((body && partsOf(body)[1]) ?? own).from), lineAt(node.to - 1)] as const;
    const one = { name, outer, lines, text: '', decorators: '' };
    functions.push(one);
    one.decorators = String(node.getChildren('Decorator').map((part) => textOf(part, '', one)));
    one.text = String(partsOf(own).map((part) => textOf(part, '', one)));
    return `def ${name}`;
  }

  /** One for each name. */
  function importsOf(node: SyntaxNode): SourceStatement[] {
    const words = partsOf(node).flatMap((part) => (/^[()]$/.test(part.name) ? [] : sliceOf(part)));
    const from = words.splice(0, words.indexOf('import') + 1).join(' ');
    return Array.from(words.join(' ').matchAll(/[^, ][^,]*?(?= ,|$)/g), ([item]) => ({
      text: `${from} ${item}`,
      binds: ifUsed(item.split(' ').at(-1)!),
    }));
  }

  function statementsOf(node: SyntaxNode, prefix: string): SourceStatement[] {
    const own = undecorated(node);
    if (own.name === 'ImportStatement') return importsOf(own);
    if (own.name === 'FunctionDefinition')
      return [{ text: textOf(node, prefix), isDefinition: true, binds: own === node ? nameOf(own) : undefined }];
    if (own.name !== 'ClassDefinition') {
      const isBinding = own.name === 'AssignStatement' && own.firstChild?.name === 'VariableName';
      return [{ text: prefix + textOf(node, prefix), binds: isBinding ? ifUsed(nameOf(own)) : undefined }];
    }
    const binds = nameOf(own);
    const body = own.getChild('Body')!;
    const head = [...node.getChildren('Decorator'), ...partsOf(own).filter(({ name }) => name !== 'Body')];
    const members = partsOf(body).flatMap((part) => statementsOf(part, `${prefix}${binds}.`));
    return [{ text: String(head.map((part) => textOf(part, prefix))) }, ...members].map((one) => ({ ...one, binds }));
  }

  const { topNode } = parser.configure({ strict: true }).parse(source);
  return { functions, statements: partsOf(topNode).flatMap((node) => statementsOf(node, '')) };
}
