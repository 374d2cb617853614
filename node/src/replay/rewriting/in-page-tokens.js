/**
 * Splits a script into tokens, and tracks the brackets around each. It reads every character a bounded number of times,
 * and accepts any text: an unterminated string or regular expression ends with its line. Runs in the node
 * (`script.ts`) and in the browser. Pure.
 * @see https://tc39.es/ecma262/#sec-ecmascript-language-lexical-grammar
 */

/**
 * - `head`: the parentheses after `if`, `for` and the like
 * - `object`: an object literal or a destructuring pattern
 * - `names`: the list of an import or export declaration
 * @typedef {"head" | "group" | "block" | "object" | "class" | "names" | "template"} BracketKind
 */
/** @typedef {{ kind: BracketKind, conditionals: number, awaitsClassBody: boolean }} Bracket */

/** @param {string} words */
const setOf = (words) => new Set(words.split(" "));
/** Reserved words that are not values. */
const KEYWORDS = setOf(
  "await break case catch class const continue default delete do else export extends finally for function if import " +
    "in instanceof let new return super switch throw try typeof var void while with yield",
);
const BEFORE_HEAD = setOf("catch for if switch while with");
const BEFORE_BLOCK = setOf("; { } ) => catch do else finally try");
const GAP = /\s+|\/\/.*|\/\*[\s\S]*?(?:\*\/|$)|<[!]--.*/y;
const LINE_END = /[\n\r]/;
/** Signs of several characters whose parts would be misread. */
const LONG_SIGN = /\.\.\.|\?\.(?!\d)|\?\?|=>|[=!]==?|\+\+|--/y;
const STRING_STOP = { '"': /["\\\n\r]/g, "'": /['\\\n\r]/g, "`": /[`\\]|\$\{/g };
const PATTERN_STOP = /[/\\[\]\n\r]/g;
/** Real scripts stay far below. Each level takes memory. */
const MAX_BRACKETS = 10_000;

/** @param {number} code */
const isDigit = (code) => code >= 48 && code <= 57;
/**
 * Includes `#`, `\` and all that is not ASCII, because the node passes one character per byte.
 * @param {number} code
 */
const isWordPart = (code) =>
  ((code | 32) >= 97 && (code | 32) <= 122) || isDigit(code) || code > 127 || [35, 36, 92, 95].includes(code);
const IS_WORD_PART = Uint8Array.from({ length: 128 }, (_, code) => Number(isWordPart(code)));

class ScriptTokens {
  /** `name`, `property` (a name after a dot), `string`, `literal`, or the text of a keyword or sign. */
  type = ";";
  /** The text of a name, property or keyword; otherwise empty. */
  word = "";
  from = 0;
  to = 0;
  /** Whether an expression can end with this token. */
  endsValue = false;
  previousType = ";";
  previousWord = "";
  followsValue = false;
  /**
   * The innermost bracket after this token.
   * @type {Bracket}
   */
  bracket = { kind: "block", conditionals: 0, awaitsClassBody: false };
  /** @type {Bracket[]} */
  outer = [];
  #text;
  /** Whether the last colon ends a label or a `case`. */
  #isAfterLabel = false;
  #isInImport = false;

  /** @param {string} text */
  constructor(text) {
    this.#text = text;
    this.to = /^(?:\xef\xbb\xbf|\ufeff)?(?:#!.*)?/.exec(text)?.[0].length ?? 0;
  }

  /** @returns whether there was another token */
  next() {
    this.from = this.afterGap(this.to);
    if (this.from >= this.#text.length || this.outer.length > MAX_BRACKETS) return false;
    this.previousType = this.type;
    this.previousWord = this.word;
    this.followsValue = this.endsValue;
    this.word = "";
    const code = this.#text.charCodeAt(this.from);
    if (isDigit(code)) this.#readNumber();
    else if (code > 127 || IS_WORD_PART[code] === 1) this.#readWord();
    else this.#readSign(this.#text.charAt(this.from));
    return true;
  }

  /**
   * Whether the text after this token, white space and comments matches.
   * @param {RegExp} pattern - sticky
   */
  isBefore(pattern) {
    pattern.lastIndex = this.afterGap(this.to);
    return pattern.test(this.#text);
  }

  /**
   * Where the next token begins.
   * @param {number} from
   */
  afterGap(from) {
    for (let at = from; ; at = GAP.lastIndex) {
      const code = this.#text.charCodeAt(at);
      if (code > 32 && code !== 47 && code !== 60) return at;
      GAP.lastIndex = at;
      if (!GAP.test(this.#text)) return at;
    }
  }

  /**
   * @param {string} type
   * @param {number} to
   * @param {boolean} endsValue
   */
  #found(type, to, endsValue) {
    this.type = type;
    this.to = to;
    this.endsValue = endsValue;
  }

  /** @param {number} from */
  #endOfWord(from) {
    let at = from;
    for (let code = this.#text.charCodeAt(at); code > 127 || IS_WORD_PART[code] === 1; code = this.#text.charCodeAt(at))
      at += 1;
    return at;
  }

  #readNumber() {
    const end = this.#endOfWord(this.from);
    this.#found("literal", this.#text.charAt(end) === "." ? this.#endOfWord(end + 1) : end, true);
  }

  #readWord() {
    const to = this.#endOfWord(this.from);
    const word = this.#text.slice(this.from, to);
    this.word = word;
    if (this.type === "." || this.type === "?.") this.#found("property", to, true);
    else if (word.length > 1 && (KEYWORDS.has(word) || this.#isLoopWord())) this.#readKeyword(to);
    else this.#found("name", to, true);
  }

  /** Elsewhere, `of` is a name, which minifiers use. */
  #isLoopWord() {
    return this.word === "of" && this.bracket.kind === "head" && this.followsValue;
  }

  /** @param {number} to */
  #readKeyword(to) {
    this.#found(this.word, to, false);
    if (this.word === "class") this.bracket.awaitsClassBody = !this.isBefore(/[:(=;,}]/y);
    if (this.word === "import") this.#isInImport = !this.isBefore(/[:(.=;,}]/y);
  }

  /** @param {string} sign */
  #readSign(sign) {
    if (sign === '"' || sign === "'") this.#readString(sign);
    else if (sign === "`") this.#readTemplate();
    else if (sign === "/" && !this.followsValue) this.#readPattern();
    else if (sign === "(" || sign === "[" || sign === "{") this.#open(sign, this.from + 1, this.#kindOf(sign));
    else if (sign === ")" || sign === "]" || sign === "}") this.#close(sign);
    else this.#readOperator(sign);
  }

  /** @param {string} first */
  #readOperator(first) {
    LONG_SIGN.lastIndex = this.from;
    const isLong = first !== "," && LONG_SIGN.test(this.#text);
    const sign = isLong ? this.#text.slice(this.from, LONG_SIGN.lastIndex) : first;
    this.#found(sign, this.from + sign.length, this.followsValue && (sign === "++" || sign === "--"));
    if (sign === "?") this.bracket.conditionals += 1;
    if (sign !== ":") return;
    this.#isAfterLabel = this.bracket.conditionals === 0 && this.bracket.kind === "block";
    this.bracket.conditionals = Math.max(0, this.bracket.conditionals - 1);
  }

  /**
   * The offset of the first match that is not escaped, or the end of the text.
   * @param {RegExp} stop - global; matches backslashes too
   * @param {number} from
   */
  #unescaped(stop, from) {
    stop.lastIndex = from;
    for (let found = stop.exec(this.#text); found !== null; found = stop.exec(this.#text)) {
      if (found[0] !== "\\") return found.index;
      stop.lastIndex += this.#text.startsWith("\r\n", stop.lastIndex) ? 2 : 1;
    }
    return this.#text.length;
  }

  /** @param {'"' | "'"} quote */
  #readString(quote) {
    this.#isInImport = false;
    this.#found("string", this.#unescaped(STRING_STOP[quote], this.from + 1) + 1, true);
  }

  /** Reads up to the end of a template, or up to its next expression. */
  #readTemplate() {
    const end = this.#unescaped(STRING_STOP["`"], this.from + 1);
    if (this.#text.charAt(end) === "$") this.#open("template", end + 2, "template");
    else this.#found("literal", end + 1, true);
  }

  #readPattern() {
    let isInClass = false;
    let at = this.from;
    for (let sign = "["; sign !== "" && !LINE_END.test(sign) && (sign !== "/" || isInClass);) {
      at = this.#unescaped(PATTERN_STOP, at + 1);
      sign = this.#text.charAt(at);
      if (sign !== "/") isInClass = sign === "[";
    }
    this.#found("literal", this.#endOfWord(at + 1), true);
  }

  /**
   * @param {string} sign
   * @returns {BracketKind}
   */
  #kindOf(sign) {
    if (sign === "{") return this.#kindOfBrace();
    return sign === "(" && BEFORE_HEAD.has(this.previousType) ? "head" : "group";
  }

  /** @returns {BracketKind} */
  #kindOfBrace() {
    if (this.bracket.awaitsClassBody) {
      this.bracket.awaitsClassBody = false;
      return "class";
    }
    if (this.#isInImport || this.previousType === "export") return "names";
    if (this.previousType === ":") return this.#isAfterLabel ? "block" : "object";
    return this.followsValue || BEFORE_BLOCK.has(this.previousType) ? "block" : "object";
  }

  /**
   * @param {string} type
   * @param {number} to
   * @param {BracketKind} kind
   */
  #open(type, to, kind) {
    this.outer.push(this.bracket);
    this.bracket = { kind, conditionals: 0, awaitsClassBody: false };
    this.#found(type, to, false);
  }

  /** @param {string} sign */
  #close(sign) {
    const { kind } = this.bracket;
    this.bracket = this.outer.pop() ?? this.bracket;
    if (kind === "template") this.#readTemplate();
    else this.#found(sign, this.from + 1, kind === "group" || kind === "object");
  }
}
