import type { LabelSelector, Labels, Requirement } from './objects.ts';

/** Reads the syntax of `kubectl --selector`. @throws RangeError */
export function parseSelector(text: string): LabelSelector {
  return { matchExpressions: text.split(/,(?![^(]*\))/).map((part) => requirementIn(part.trim())) };
}

function requirementIn(text: string): Requirement {
  const [, not, bare] = /^(!?)\s*(\w[\w./-]*)$/.exec(text) ?? [];
  if (bare !== undefined) return { key: bare, operator: not === '' ? 'Exists' : 'DoesNotExist' };
  const [, key, sign, values] =
    /^(\w[\w./-]*)\s*(==?|!=)\s*([\w.-]*)$/.exec(text) ??
    /^(\w[\w./-]*)\s+(in|notin)\s*\(([\w\s,.-]+)\)$/.exec(text) ??
    [];
  if (key === undefined || values === undefined) {
    throw new RangeError('must be a label selector, such as app.kubernetes.io/part-of=shop');
  }
  const operator = sign === '!=' || sign === 'notin' ? 'NotIn' : 'In';
  return { key, operator, values: values.split(',').map((value) => value.trim()) };
}

export function matches({ matchLabels = {}, matchExpressions = [] }: LabelSelector, labels: Labels = {}): boolean {
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(({ key, operator, values = [] }) => {
      const exists = Object.hasOwn(labels, key);
      const isIn = exists && values.includes(labels[key]!);
      return { In: isIn, NotIn: !isIn, Exists: exists, DoesNotExist: !exists }[operator];
    })
  );
}
