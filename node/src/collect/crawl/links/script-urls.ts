/**
 * Finds the modules, workers and files that a script names with literal strings. Pure.
 *
 * It reads tokens, so comments and text in strings do not count. `es-module-lexer` is faster, but it reports imports
 * only, and decodes specifiers with `eval`, which must not see crawled code.
 */
import { Parser, type Token, tokTypes } from "acorn";
import { type ImportMap, moduleResolver } from "./import-map.ts";
import { MAX_LINKS } from "./link-set.ts";

export interface ScriptContext {
  /** URL of the script; for an inline script, the base URL of its page. */
  readonly url: string;
  /** Base URL of the page that runs it. */
  readonly base: string;
  readonly importMap?: ImportMap | undefined;
}

/** `module`: a specifier. `script` and `page`: a URL relative to that. */
type Kind = "module" | "script" | "page";

/** Stands for a string in the forms below. No other token has this text. */
const TEXT = '"';
/** Sequences of tokens whose last string is a reference, by their last token. */
const FORMS = Map.groupBy(
  (
    [
      ["module", 'import "'],
      ["module", 'from "'],
      ["module", 'import ( " )'],
      ["module", 'import ( " ,'],
      ["module", 'import . meta . resolve ( " )'],
      ["script", 'URL ( " , import . meta . url'],
      ["page", 'Worker ( " )'],
      ["page", 'Worker ( " ,'],
      ["page", 'SharedWorker ( " )'],
      ["page", 'SharedWorker ( " ,'],
      ["page", 'serviceWorker . register ( " )'],
      ["page", 'serviceWorker . register ( " ,'],
      ["page", 'addModule ( " )'],
    ] as const
  ).map(([kind, form]) => ({ kind, tokens: form.split(" ") })),
  ({ tokens }) => tokens.at(-1),
);
const RECENT_TOKENS = 16;
/** Most scripts have none of the forms, and this is much faster than reading their tokens. */
const MAY_REFER =
  /\bimport\s*[("'{*/]|\bimport\.meta|\bfrom\s*["']|Worker\s*\(|importScripts|serviceWorker\s*\.\s*register|addModule|\.swf\b/;
/** Without a parser, a division is sometimes taken for a regular expression. Reading continues after the error. */
const MAX_ERRORS = 20;
/** Scripts write the elements for Flash movies only if the browser has the plug-in. */
const MOVIE = /^[^\s"'<>?]{0,1000}[\w-]\.swf(?:\?[^\s"'<>]{0,1000})?$/;
/** The same in markup that a script writes. */
const MOVIE_ATTRIBUTE = /\b(?:src|data|value)=["']?([^\s"'<>=?]{1,1000}\.swf(?:\?[^\s"'<>]{0,1000})?)/i;
/** Folders, from which a script computes file names, and the names of sources that a bundler has left in it. */
const NO_FILE = /(?:^|\/)\.{0,2}$|\.tsx?$/;
const STYLE_SHEET = /^[\w./@~-]{1,300}\.css$/;

/** @returns absolute URLs, at most `MAX_LINKS` */
export function scriptUrls(code: string, { url, base, importMap }: ScriptContext): readonly string[] {
  if (!MAY_REFER.test(code)) return [];
  const { references, styleSheets, hasDynamicImport } = new ScriptReader().read(code);
  const resolvers = {
    module: moduleResolver(url, importMap),
    script: (link: string) => (NO_FILE.test(link) ? undefined : URL.parse(link, url)?.href),
    page: (link: string) => (/[./]/.test(link) ? URL.parse(link, base)?.href : undefined),
  };
  return [
    ...references.flatMap(({ kind, link }) => resolvers[kind](link) ?? []),
    ...(hasDynamicImport ? styleSheets.flatMap((link) => styleSheetUrl(link, url) ?? []) : []),
  ].slice(0, MAX_LINKS);
}

/**
 * Bundlers list the style sheets of lazily imported modules as plain strings, and the import fails without them. They
 * are relative to the module, or to a folder above it that their path reveals.
 */
function styleSheetUrl(link: string, url: string): string | undefined {
  if (/^\.{0,2}\//.test(link)) return URL.parse(link, url)?.href;
  const at = link.includes("/") ? url.lastIndexOf(`/${link.slice(0, link.indexOf("/"))}/`) : -1;
  return at < url.indexOf("/", "https://".length) ? undefined : `${url.slice(0, at)}/${link}`;
}

/** Turns off two checks of acorn that take quadratic time on hostile input. Its plugins override methods in this way. */
class Tokenizer extends Parser {
  validateRegExpPattern(): void {}

  inGeneratorContext(): boolean {
    return false;
  }
}

class ScriptReader {
  readonly references: { readonly kind: Kind; readonly link: string }[] = [];
  readonly styleSheets: string[] = [];
  hasDynamicImport = false;
  /** A ring of the last tokens. */
  readonly #recent: string[] = [];
  #count = 0;
  #text = "";
  /** The last tokens are arguments of `importScripts`, all of them plain strings. */
  #isInImportScripts = false;

  read(code: string): this {
    let rest = code;
    for (let errors = 0; errors <= MAX_ERRORS && rest !== ""; errors += 1) rest = this.#readUntilError(rest);
    return this;
  }

  /** @returns what follows the error */
  #readUntilError(code: string): string {
    try {
      for (const token of Tokenizer.tokenizer(code, { ecmaVersion: "latest" })) {
        if (this.references.length >= MAX_LINKS) break;
        if (token.type !== tokTypes.backQuote) this.#add(token);
      }
      return "";
    } catch (error) {
      const { pos = code.length } = error as { readonly pos?: number };
      return code.slice(pos + 1);
    }
  }

  #add(token: Token): void {
    const { type, value } = token as Token & { readonly value: unknown };
    const isText = type === tokTypes.string || type === tokTypes.template;
    if (isText) this.#addText(String(value));
    const word = isText ? TEXT : type === tokTypes.name ? String(value) : type.label;
    this.#followImportScripts(word);
    this.hasDynamicImport ||= word === "(" && this.#before(0) === "import";
    this.#count += 1;
    this.#recent[this.#count % RECENT_TOKENS] = word;
    const form = FORMS.get(word)?.find(({ tokens }) => this.#endsWith(tokens));
    if (form !== undefined) this.references.push({ kind: form.kind, link: this.#text });
  }

  #addText(text: string): void {
    const written = MOVIE_ATTRIBUTE.exec(text)?.[1];
    if (written !== undefined) this.references.push({ kind: "page", link: written });
    this.#text = text;
    if (MOVIE.test(text)) this.references.push({ kind: "page", link: text });
    if (this.styleSheets.length < MAX_LINKS && STYLE_SHEET.test(text)) this.styleSheets.push(text);
  }

  #followImportScripts(word: string): void {
    if (!this.#isInImportScripts) {
      this.#isInImportScripts = word === "(" && this.#before(0) === "importScripts";
      return;
    }
    const endsArgument = (word === "," || word === ")") && this.#before(0) === TEXT;
    if (endsArgument) this.references.push({ kind: "script", link: this.#text });
    this.#isInImportScripts = word === TEXT || word === ",";
  }

  #endsWith(tokens: readonly string[]): boolean {
    for (let back = 1; back < tokens.length; back += 1) {
      if (this.#before(back) !== tokens[tokens.length - 1 - back]) return false;
    }
    return true;
  }

  /** @param back - 0 for the last token */
  #before(back: number): string | undefined {
    return this.#recent[(this.#count - back + RECENT_TOKENS) % RECENT_TOKENS];
  }
}
