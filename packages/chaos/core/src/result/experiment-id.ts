/**
 * The names of the experiments that a result stands for. Two of them may share a deployment, as in `races+calls/traffic`, and one may
 * run in parts, as in `races/traffic@1-of-2`.
 */
export function namesBehind(id: string): readonly string[] {
  const [, suites, name] = /^([\w+-]+)\/([\w-]+)(?:@\d+-of-\d+)?$/.exec(id) ?? [];
  return suites?.split('+').map((suite) => `${suite}/${name}`) ?? [id];
}

/** @param scope names of experiments and suites */
export const isInScope = (id: string, scope: readonly string[]): boolean =>
  namesBehind(id).some((name) => scope.includes(name) || scope.includes(name.split('/')[0]!));
