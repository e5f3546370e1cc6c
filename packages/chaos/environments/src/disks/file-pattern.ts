const wildcards: Readonly<Record<string, string>> = { '**/': '(.*/)?', '**': '.*', '*': '[^/]*', '?': '[^/]' };

/** As in .gitignore: a pattern without a slash matches at any depth, and a folder stands for all files in it. */
export function filePattern(pattern: string): RegExp {
  const trimmed = pattern.replace(/\/$/, '');
  const source = trimmed
    .replace(/^(\{data\}|\.)?\//, '')
    .replace(/\*\*\/?|[*?.+^${}()|[\]\\]/g, (found) => wildcards[found] ?? `\\${found}`);
  return new RegExp(`${trimmed.includes('/') ? '^' : '(^|/)'}${source}($|/)`, 's');
}
