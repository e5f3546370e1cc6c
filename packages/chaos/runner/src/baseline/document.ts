import { isDeepStrictEqual } from 'node:util';
import {
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isScalar,
  isSeq,
  type Node,
  parseDocument,
  visit,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import { REVISION } from './migrate.ts';

const HEADING =
  ' Known findings of Qflow Chaos. "--update-baseline" rewrites this list, and keeps each "why" and "until".';

/** An entry of a list after an update. */
export interface Item {
  /** The list is sorted by it. Of two items with one key, the later counts. */
  readonly key: string;
  /** The place of the old entry whose other fields and comments it keeps, or -1. */
  readonly from: number;
  /** Undefined removes a field. */
  readonly fields?: Readonly<Record<string, unknown>>;
}

export const sortedSet = (texts: Iterable<string>): string[] => [...new Set(texts)].sort();

/** Edits the lists of a baseline file in place, so that people's comments stay. */
export function rewritten(text: string, lists: Readonly<Record<string, readonly Item[]>>): string {
  const document: Document = parseDocument(text.replace(/\r\n?/g, '\n'));
  // The file has only texts, and YAML would write `01234` back as another one.
  visit(document, {
    Scalar: (_, one) => void (typeof one.value === 'number' && Object.assign(one, { value: one.source })),
  });
  if (!isMap(document.contents)) {
    document.contents = document.createNode({});
    document.commentBefore ??= HEADING;
  }
  expandAliases(document);
  document.set('revision', REVISION);
  for (const [name, items] of Object.entries(lists)) {
    if (name === 'untested' && items.length === 0) document.delete(name);
    else document.set(name, listOf(document, document.get(name, true), items));
  }
  const written = document.toString({ lineWidth: 0, flowCollectionPadding: false });
  return text.includes('\r\n') ? written.replaceAll('\n', '\r\n') : written;
}

/** An update sorts and removes entries, and an alias may not come before its anchor. */
function expandAliases(document: Document): void {
  visit(document, {
    Alias: (_, alias) =>
      Object.assign(alias.resolve(document)!.clone() as Node, { anchor: undefined, comment: alias.comment }),
  });
  visit(document, { Node: (_, node) => void (isAlias(node) || delete node.anchor) });
}

function listOf(document: Document, given: unknown, items: readonly Item[]): YAMLSeq {
  const list = (isSeq(given) ? given : document.createNode([])) as YAMLSeq<YAMLMap>;
  if (isScalar(given)) list.commentBefore = given.comment ?? given.commentBefore ?? null;
  // The parser gives the comment above the first entry to the list.
  if (list.items[0] !== undefined && list.commentBefore) {
    list.items[0].commentBefore = list.commentBefore;
    list.commentBefore = null;
  }
  const byKey = new Map(items.map((one) => [one.key, one]));
  list.flow = items.length === 0;
  list.items = sortedSet(byKey.keys()).map((key) => {
    const { from, fields = {} } = byKey.get(key)!;
    const node = (list.items[from]?.clone() ?? document.createNode({})) as YAMLMap;
    for (const [name, value] of Object.entries(fields)) setField(document, node, name, value);
    return node;
  });
  return list;
}

/** A list of words takes one line, and any other list one for each element. */
function setField(document: Document, node: YAMLMap, name: string, value: unknown): void {
  const old: unknown = node.get(name, true);
  const holds = (one: unknown, wanted: unknown): boolean => isNode(one) && isDeepStrictEqual(one.toJSON(), wanted);
  if (holds(old, value)) return;
  if (value === undefined) node.delete(name);
  else if (!Array.isArray(value)) node.set(name, value);
  else {
    const list = (isSeq(old) ? old : document.createNode([])) as YAMLSeq;
    list.items = value.map(
      (one) => list.items.find((item) => holds(item, one)) ?? document.createNode(one, { flow: true }),
    );
    list.flow = !list.items.some(isCollection);
    node.set(name, list);
  }
}
