/**
 * Guesses from the surrounding text what a script does with a part of an address, such as `location.hostname`. The script
 * is not parsed. Pure.
 */

/** The source text directly before and after an expression in a script. */
export interface Surroundings {
  readonly before: string;
  readonly after: string;
}

const CONTEXT_CHARS = 60;
const BLOCK_CHARS = 400;

export function surroundingsOf(script: string, from: number, to: number): Surroundings {
  return { before: script.slice(Math.max(0, from - CONTEXT_CHARS), from), after: script.slice(to, to + CONTEXT_CHARS) };
}

/**
 * Returns the code around an offset in a script, up to `BLOCK_CHARS` on each side. It ends at the braces of the enclosing
 * block, because in minified code the same variable name means something else in the next function.
 */
export function blockAround(script: string, at: number): { readonly from: number; readonly text: string } {
  const inTemplate = /\$\{[^{}]*$/.test(surroundingsOf(script, at, at).before);
  const from = blockEdge(script, at, -1, Number(inTemplate));
  return { from, text: script.slice(from, blockEdge(script, at, 1, Number(inTemplate))) };
}

function blockEdge(script: string, start: number, step: 1 | -1, openBraces: number): number {
  const limit = Math.max(0, start + step * BLOCK_CHARS);
  for (let at = start, depth = openBraces; at !== limit; at += step) {
    if (script[at] === "{") depth += step;
    else if (script[at] === "}") depth -= step;
    if (depth < 0) return at;
  }
  return limit;
}

const AFTER_LITERAL = /(?:["'`]\s*[=!]==?\s*|switch\s*\(\s*|\/[a-z]*\.test\(\s*|\]\.(?:includes|indexOf)\(\s*)$/;
/**
 * Matches the text after an expression that is compared with a literal, as in `host === "example.org"`. A literal that only
 * begins a longer string, as in ``origin === `${protocol}//${host}` ``, does not count.
 */
const BEFORE_LITERAL = /^\s*(?:\.toLowerCase\(\)\s*)?(?:[=!]==?\s*|\.\w+\(\s*)(?!`[^`]*\$\{|""\.concat)["'`/]/;

export function meetsLiteral({ before, after }: Surroundings): boolean {
  const followsTemplate = /\}`\s*[=!]==?\s*$/.test(before);
  return (AFTER_LITERAL.test(before) && !followsTemplate) || BEFORE_LITERAL.test(after);
}

const AFTER_MEMBER = /\.(\w+)\s*[=!]==?\s*$/;
const BEFORE_MEMBER = /^\s*[=!]==?\s*(?:new )?[\w$.?()[\]]+\.(\w+)\b(?!\s*\+)/;

/** The name of the property with which the expression is compared: "host" for `location.hostname === link.host`. */
export function comparedMember({ before, after }: Surroundings): string | undefined {
  return (AFTER_MEMBER.exec(before) ?? BEFORE_MEMBER.exec(after))?.[1];
}

/**
 * Matches the text before a host name that is appended to a protocol: `protocol + "//" +`, the same in a template literal or
 * a list of strings, and the `.concat(` calls into which compilers translate template literals.
 */
const AFTER_PROTOCOL = /(?:[+,]\s*["'`]:?\/\/["'`]\s*(?:[+,]|\)\.concat\()|\}:?\/\/\$\{)\s*$/;
const AFTER_TEXT = /(?:["'`]\s*(?:\+|\)?\.concat\()|[^`]\$\{)\s*$/;
const BEFORE_COLON = /^\s*(?:[+,]\s*["'`]|\}):/;
const BEFORE_OPTIONAL_PORT = /^\s*(?:\+\s*\(|\}\$\{)[^;,]*?(?:\?|&&)\s*["'`]:/;
const BEFORE_PATH = /^\s*(?:[+,]\s*|\}(?:\$\{)?)(?:["'`]?\/|[\w$.]*pathname)/;
const SEARCHED_IN =
  /([\w$.]+)["')]{0,3}\.(?:indexOf|includes|search|match|split|replace|startsWith|endsWith)\(\s*(?:["'](?:https?:)?\/\/["']\s*\+\s*)?$/;
const REAL_ADDRESS = /(?:href|url|src|location\.(?:host|origin)|^origin)$/i;
/** Matches the text before an expression that goes into `RegExp(…)`, or into a CSS selector for links such as `[href^=…]`. */
const IN_PATTERN = /RegExp\([^()]*$|\[href[*^]=[^\]]*$/;
const ADDRESS_VARIABLE = /\b(\w+)\s*=\s*[\w$.]+\.href\b|\bhref\s*:\s*(\w+)/g;

/**
 * Guesses whether a script uses a host name, such as `location.hostname`, to build a URL or to search in one.
 *
 * @param block - the code around the use
 * @param readsPort - whether that code also reads the `port` of the same object
 * @returns `with-port` if the script appends the port itself. `as-host` if it takes the name for the whole host of a URL,
 *   without adding a port. `undefined` for any other use, such as a comparison with a literal
 */
export function addressUse(use: Surroundings, block: string, readsPort: boolean): "with-port" | "as-host" | undefined {
  const { before, after } = use;
  if (meetsLiteral(use)) return undefined;
  const isJoined = AFTER_PROTOCOL.test(before);
  if (BEFORE_COLON.test(after) || BEFORE_OPTIONAL_PORT.test(after))
    return readsPort && (isJoined || !AFTER_TEXT.test(before)) ? "with-port" : undefined;
  if (isJoined) return readsPort && !BEFORE_PATH.test(after) ? "with-port" : "as-host";
  return isSearchedInAddress(use, block) ? "as-host" : undefined;
}

function isSearchedInAddress(use: Surroundings, block: string): boolean {
  const { before, after } = use;
  const isSkipped = after.startsWith(".length") && /\+\s*$/.test(before) && block.includes("href");
  if (isSkipped) return true;
  const searched = SEARCHED_IN.exec(before)?.[1];
  if (searched === undefined) return IN_PATTERN.test(before);
  return REAL_ADDRESS.test(searched) || [...block.matchAll(ADDRESS_VARIABLE)].some((names) => names.includes(searched));
}

/**
 * Matches text before a variable that suggests that the variable is read, such as `==`, `+` or `return`. That text must be
 * on the same line, because the line before may end in a comment.
 */
const AFTER_OPERATOR = /(?:[=!]=|[^+]\+|\$\{|switch\s*\(|\.\w+\(|\breturn|[\w$](?<!\b(?:var|let|const))\[)[ \t]*$/;
/**
 * Matches the text after the last argument of a call, as in `f(host);`. The parameters of a function definition do not
 * match, because `{` or `=>` follows their parenthesis.
 */
const ENDS_CALL = /^\s*\)\s*[;,)&|?]/;
const ENDS_OPERAND = /^\s*(?:[)\]},;:]|(?:&&|\|\|)(?!=)|\+(?![+=])|\?(?!\?=)|$)/;

/**
 * Whether the variable is only read here, so that the rewriter may replace it with a call. That is not so where it is
 * declared or assigned, or tested with `typeof`.
 */
export function isOnlyRead({ before, after }: Surroundings): boolean {
  if (/(?:\+\+|--|\btypeof\s*\(?)\s*$/.test(before)) return false;
  if (/[\w$]\([ \t]*$/.test(before) && ENDS_CALL.test(after)) return true;
  return /^\s*(?:[=!]=|\.\w)/.test(after) || (AFTER_OPERATOR.test(before) && ENDS_OPERAND.test(after));
}
