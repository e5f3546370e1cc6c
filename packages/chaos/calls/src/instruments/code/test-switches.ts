/**
 * Finds the branches that only tests take, such as one that runs a job at once.
 *
 * `if settings.TESTING:` is such a switch, and `if order.is_test:` is none: production has such orders too. So the condition has to read
 * an environment variable, or a constant or the settings that its file binds at the top level. Any further term might also hold in
 * production.
 */

/** The whole condition of an `if`, without a colon or parentheses around it. */
const condition =
  /^[ \t]*(?:\} else |el)?if (?:\(((?:[^()\n]|\([^()\n]*\))*)\)(?=:|\s*[{\w]|$)(?! (?:or|and) )|([^:\n]*):)/;
/** `os.getenv("ENV", "dev")` and `app.config["TESTING"]` become `os.getenv.ENV` and `app.config.TESTING`. */
const lookup = /(?:\.get)?[[(]["'](\w+)["'](?:, [^()]*)?[\])]/g;
const comparison = /^((?:\w+\.)*)(\w*ENV|ENVIRONMENT|env) ={2,3} ['"]test(?:ing)?['"]$/;
const flag = /^((?:\w+\.)*)(TESTING|testing|isTest|is_test|IS_TEST)(?:\(\))?$/;

const variables = /^(?:process\.env|import\.meta\.env|os\.environ|os\.getenv)\.$/;
/** Flask's `request`, `g` and `current_user` are imported too, and differ between requests. */
const settings = /^(?:(?:current_)?app\.)?(?:(?:\w*settings|\w*config|conf|env|environment|environ|getenv)\.)*$/i;

/** Whether the file imports this name or assigns it at its top level, and no function has a parameter or a variable of that name. */
function isOfModule(name: string, source: string): boolean {
  const has = (...patterns: readonly string[]): boolean => new RegExp(patterns.join('|'), 'm').test(source);
  const assignment = String.raw`(?:(?:const|let|var) (?:\{[^}]*)?)?\b${name}\b(?:[^={}]*\}|: [^=\n]*)? =(?!=)`;
  return (
    has(
      String.raw`^[ \t]*(?:from \S+ )?import (?:[^\n({]*|[^\n({]*[({][^)}]*)\b${name}\b`,
      `^(?:export )?${assignment}`,
    ) &&
    !has(
      String.raw`^[ \t]+${assignment}`,
      String.raw`\b(?:def|function)\b[^(\n]*\((?:[^)]*[,{])?\s*${name}\b`,
      String.raw`[(,{]\s*${name}\b[^()]*\)(?:: [^=\n]*)? =>`,
    )
  );
}

function isSwitch(text: string, source: string): boolean {
  const [, inParentheses, bare] = condition.exec(text) ?? [];
  const asked = (inParentheses ?? bare ?? '').replace(lookup, '.$1');
  const [, owner, name] = comparison.exec(asked) ?? flag.exec(asked) ?? [];
  if (owner === undefined) return false;
  return variables.test(owner) || (settings.test(owner) && isOfModule(owner.split('.')[0] || name!, source));
}

export const hasSwitchForTests = (source: string): boolean =>
  /test/i.test(source) && source.split('\n').some((text) => isSwitch(text, source));

/** Judges by the indentation. @param line counts from 1 */
export function isInBranchForTests(lines: readonly string[], line: number): boolean {
  const source = lines.join('\n');
  let indent = Number.POSITIVE_INFINITY;
  for (const text of lines.slice(0, line).reverse()) {
    const own = text.search(/\S/);
    if (own < 0 || own >= indent) continue;
    if (isSwitch(text, source)) return true;
    indent = own;
  }
  return false;
}
