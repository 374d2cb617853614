/**
 * Rewrites a script so that it sees the original address of its page. Browsers do not let `location` and `top` be
 * replaced, so the script is changed to reach them through functions that `in-page-windows.js` defines. Those return any
 * other value unchanged, which is why nothing here needs to know what a name refers to. Strings, comments, templates and
 * regular expressions stay as they are, and so do line numbers. Runs in the node (`script.ts`) and in the browser. Pure.
 *
 *     a.b.location        archivedOwner(a.b).location
 *     location            archivedLocation, in declarations too
 *     top === self        archivedTop(top) === self
 *     eval(a)             eval(archivedScript(a))
 *     with (a)            with (archivedScope(a))
 *     import(a)           import(archivedModule("URL of the script", a))
 */

/**
 * @typedef {object} ScriptRules
 * @property {readonly string[]} members - objects pass through `archivedOwner` before these members are used
 * @property {ModuleRules} [modules] - absent: the browser has real addresses, and only members and `top` are rewritten
 * @property {(member: string, from: number, to: number) => string | undefined} [callFor] - what precedes an owner that
 *   spans these offsets, or `top` itself for an empty member; `undefined` leaves it unchanged
 * @property {(name: string, from: number) => string | undefined} [callForName] - the same for a variable
 */
/**
 * @typedef {object} ModuleRules
 * @property {string} base - URL of the script; empty for one in a page
 * @property {(specifier: string) => string | undefined} addressOf - rewrites a static import
 */
/** @typedef {{ from: number, to: number, text: string }} ScriptEdit */
/**
 * What is known inside one bracket.
 * @typedef {object} ScriptLevel
 * @property {number} chain - where the current chain of members and calls begins; -1 if it cannot be wrapped
 * @property {number} construction - where `new URL` begins, until its arguments make it a chain; otherwise -1
 * @property {boolean} isOptional - the chain contains `?.`
 * @property {string | undefined} member - the first key of this object that is one of the members
 * @property {{ opening: string, from: number, to: number } | undefined} argument - the first one, if it is to be wrapped
 */

const SCOPE_OPENING = "archivedScope(";
const RENAMED = "archivedLocation";
const WINDOW_NAMES = setOf("window self globalThis top parent");
const COMPARISONS = setOf("== != === !==");
const BEFORE_KEY = setOf("{ , ; } *");
const BEFORE_DECLARED = setOf("const let var function class ,");
/** The source of a destructuring, if it is a plain chain of names. */
const DESTRUCTURED = /=\s{0,9}([\w$]{1,99}(?:\.[\w$]{1,99}){0,9})(?=[ \t]{0,9}(?:[;,)}]|\s{0,9}\n\s{0,99}[\w$}/]|$))/y;
const QUOTED_MEMBER = /(["'])(\w{1,20})\1\]/y;
const URL_CONSTRUCTOR = /(?:\w{1,10}\.)?URL\(/y;
const IS_CALLED = /\(/y;
const IS_MEMBER_OWNER = /\??\.(?!\.)|[=!]=/y;
const ENDS_OPERAND = /[);,&|?]|$/y;
const NOT_ASCII = /[^\x20-\x7e]|[<]/g;
/** Characters. A short script can repeat a long URL a million times. */
const MAX_SCRIPT_GROWTH = 4 * 1024 ** 2;

/**
 * A string literal that is valid in any character set, and inside a script element.
 * @param {string} text
 */
const literalOf = (text) =>
  JSON.stringify(text).replace(NOT_ASCII, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`);
/** @returns {ScriptLevel} */
const newLevel = () => ({ chain: -1, construction: -1, isOptional: false, member: undefined, argument: undefined });

class ScriptRewriter {
  #text;
  #rules;
  #tokens;
  #level = newLevel();
  /** @type {ScriptLevel[]} */
  #outer = [];
  /** @type {ScriptEdit[]} */
  #edits = [];
  /** @type {Set<ScriptEdit>} */
  #renames = new Set();
  #growth = 0;
  /** A module imports or exports a variable `location`, so the name never means that of the window. */
  #ownsLocation = false;
  #isExporting = false;
  /** The word before the last dot, and where that dot is. */
  #owner = "";
  #dotAt = 0;
  /** Where the last name `eval` ends. */
  #evalEnd = -2;

  /**
   * @param {string} text
   * @param {ScriptRules} rules
   */
  constructor(text, rules) {
    this.#text = text;
    this.#rules = rules;
    this.#tokens = new ScriptTokens(text);
  }

  rewritten() {
    while (this.#growth < MAX_SCRIPT_GROWTH && this.#tokens.next()) this.#read();
    // At one offset, insertions precede a replacement, and a later insertion encloses an earlier one.
    const edits = this.#edits.filter((edit) => !(this.#ownsLocation && this.#renames.has(edit))).reverse();
    let at = 0;
    let result = "";
    for (const { from, to, text } of edits.sort((a, b) => a.from - b.from || a.to - b.to)) {
      result += this.#text.slice(at, from) + text;
      at = Math.max(at, to);
    }
    return result + this.#text.slice(at);
  }

  /**
   * @param {number} from
   * @param {number} to
   * @param {string} text
   */
  #edit(from, to, text) {
    const edit = { from, to, text };
    this.#edits.push(edit);
    this.#growth += text.length;
    return edit;
  }

  /**
   * @param {string} opening
   * @param {number} from
   * @param {number} to
   */
  #wrap(opening, from, to, closing = ")") {
    this.#edit(from, from, /[\w$]/.test(this.#text.charAt(from - 1)) ? ` ${opening}` : opening);
    this.#edit(to, to, closing);
  }

  /**
   * @param {string} member - empty for `top` itself
   * @param {number} from
   * @param {number} to
   */
  #wrapFor(member, from, to, closing = ")") {
    const { callFor = () => (member === "" ? "archivedTop(" : "archivedOwner(") } = this.#rules;
    const opening = callFor(member, from, to);
    if (opening !== undefined) this.#wrap(opening, from, to, closing);
  }

  #read() {
    const tokens = this.#tokens;
    const { type } = tokens;
    if (type === "name") this.#readName();
    else if (type === "property") this.#readProperty();
    else if (type === "." || type === "?.") this.#readDot();
    else if (type === "(" || type === "[" || type === "{") this.#open();
    else if (type === ")" || type === "]" || type === "}") this.#close();
    else this.#readOther();
  }

  #readOther() {
    const { type, from, outer, previousType } = this.#tokens;
    const level = this.#level;
    level.chain = -1;
    if (type === "new" && previousType !== "new" && this.#tokens.isBefore(URL_CONSTRUCTOR)) level.construction = from;
    if (type === "," && level.argument?.to === -1) level.argument.to = from;
    else if (type === "string") this.#readString();
    else if (type === "import") this.#readImport();
    else if (outer.length === 0 && (type === "export" || type === ";")) this.#isExporting = type === "export";
    // The expressions of templates are in brackets too.
    if (outer.length > this.#outer.length) this.#enter();
    else if (outer.length < this.#outer.length) this.#level = this.#outer.pop() ?? level;
  }

  #readDot() {
    const { type, from, previousWord } = this.#tokens;
    this.#owner = previousWord;
    this.#dotAt = from;
    if (type === "?.") this.#level.isOptional = true;
  }

  /** @param {boolean} canBeWrapped */
  #startChain(canBeWrapped) {
    const { from, previousType } = this.#tokens;
    this.#level.chain = canBeWrapped && previousType !== "new" ? from : -1;
    this.#level.isOptional = false;
  }

  /**
   * Wraps the current chain, whose next member is one of the rules.
   * @param {string} member
   * @param {number} to
   */
  #wrapOwner(member, to) {
    const { chain, isOptional } = this.#level;
    if (chain < 0) return;
    const sign = this.#text.charAt(to);
    // The rest of an optional chain must still be skipped.
    const optional = sign === "[" ? ")?." : ")?";
    this.#wrapFor(member, chain, to, isOptional && sign !== "?" ? optional : ")");
  }

  #readProperty() {
    const { word, to } = this.#tokens;
    const isOfWindow = (word === "top" || word === "eval") && WINDOW_NAMES.has(this.#owner);
    if (word === "eval" && isOfWindow) this.#evalEnd = to;
    else if (isOfWindow || this.#rules.members.includes(word)) this.#wrapOwner(word, this.#dotAt);
  }

  #readName() {
    const { word, from, to } = this.#tokens;
    this.#startChain(true);
    const opening = this.#rules.callForName?.(word, from);
    if (opening !== undefined && this.#level.chain >= 0 && !this.#isKey()) this.#wrap(opening, from, to);
    if (word.length < 3) return;
    if (word === "top") this.#readTop();
    else if (word === "eval") this.#evalEnd = to;
    else if (word === "location" && this.#rules.modules !== undefined) this.#readLocation();
    if (this.#rules.members.includes(word) && this.#isKey()) this.#level.member ??= word;
  }

  /** Only where the name is certainly read. */
  #readTop() {
    const tokens = this.#tokens;
    const isCompared = COMPARISONS.has(tokens.previousType) && tokens.isBefore(ENDS_OPERAND);
    if (this.#level.chain >= 0 && (isCompared || tokens.isBefore(IS_MEMBER_OWNER)))
      this.#wrapFor("", tokens.from, tokens.to);
  }

  /** Whether the name is that of a member in an object, a pattern or a class. */
  #isKey() {
    const { bracket, previousType, followsValue } = this.#tokens;
    if (bracket.kind !== "object" && bracket.kind !== "class") return false;
    return previousType === "*" ? this.#tokens.isBefore(IS_CALLED) : followsValue || BEFORE_KEY.has(previousType);
  }

  #readLocation() {
    const tokens = this.#tokens;
    const { bracket, previousType, previousWord, from, to } = tokens;
    const isListed = previousType === "{" || previousType === ",";
    if (bracket.kind === "names") {
      // After `as` in an export, and before it in an import, it is the name in another module.
      this.#ownsLocation ||= this.#isExporting ? previousWord !== "as" : !tokens.isBefore(/as\s/y);
    } else if (this.#isModuleBinding()) this.#ownsLocation = true;
    else if (!this.#isKey()) {
      if (!(isListed && tokens.isBefore(/:/y))) this.#renames.add(this.#edit(from, to, RENAMED));
    } else if (bracket.kind === "object" && tokens.isBefore(/[,}=]/y)) {
      this.#renames.add(this.#edit(from, to, `location:${RENAMED}`));
    }
  }

  #isModuleBinding() {
    const { outer, previousType, previousWord } = this.#tokens;
    if (outer.length > 0) return false;
    return (
      previousWord === "as" || previousType === "import" || (this.#isExporting && BEFORE_DECLARED.has(previousType))
    );
  }

  #readImport() {
    const tokens = this.#tokens;
    const { modules } = this.#rules;
    const meta = /\.\s{0,9}meta\b/y;
    if (modules !== undefined && tokens.isBefore(meta))
      this.#wrap(`archivedMeta(${literalOf(modules.base)},`, tokens.from, meta.lastIndex);
  }

  #readString() {
    const { from, to, outer, previousType, previousWord } = this.#tokens;
    if (outer.length > 0 || (previousType !== "import" && previousWord !== "from")) return;
    const address = this.#rules.modules?.addressOf(this.#text.slice(from + 1, to - 1).replaceAll("\\/", "/"));
    if (address !== undefined) this.#edit(from, to, literalOf(address));
  }

  #enter() {
    this.#outer.push(this.#level);
    this.#level = newLevel();
  }

  #open() {
    const tokens = this.#tokens;
    const { type, to, previousType, followsValue } = tokens;
    if (type === "{") this.#level.chain = -1;
    else if (!followsValue && previousType !== "?.") this.#startChain(this.#beginsOperand());
    else if (type === "[") this.#readQuotedMember();
    else if (this.#level.construction >= 0) this.#level.chain = this.#level.construction;
    this.#level.construction = -1;
    const opening = type === "(" ? this.#argumentOpening() : undefined;
    this.#enter();
    if (opening !== undefined && !tokens.isBefore(/\)|\.\.\./y)) this.#level.argument = { opening, from: to, to: -1 };
  }

  /** After a brace, the bracket may be a call of the function that ends there. */
  #beginsOperand() {
    const { bracket, previousType } = this.#tokens;
    return bracket.kind === "group" && !["}", "super", "import"].includes(previousType);
  }

  #readQuotedMember() {
    const { from, to, previousType } = this.#tokens;
    QUOTED_MEMBER.lastIndex = to;
    const name = QUOTED_MEMBER.exec(this.#text)?.[2];
    if (name !== undefined && this.#rules.members.includes(name))
      this.#wrapOwner(name, previousType === "?." ? this.#dotAt : from);
  }

  /** What the first argument of this call is wrapped in. */
  #argumentOpening() {
    const { previousType, previousWord, from, bracket, outer } = this.#tokens;
    const { modules } = this.#rules;
    if (modules === undefined) return undefined;
    // In an object or a class, `with` is the name of a method.
    if (bracket.kind !== "group")
      return previousType === "with" && outer.at(-1)?.kind === "block" ? SCOPE_OPENING : undefined;
    if (previousType === "import") return `archivedModule(${literalOf(modules.base)},`;
    // The second form is `(0,eval)(code)`.
    const isEval = previousWord === "eval" ? from - this.#evalEnd < 3 : from - this.#evalEnd === 1;
    return isEval && this.#level.chain >= 0 ? "archivedScript(" : undefined;
  }

  #close() {
    const tokens = this.#tokens;
    const { argument, member } = this.#level;
    this.#level = this.#outer.pop() ?? this.#level;
    if (!tokens.endsValue) this.#level.chain = -1;
    // Before a brace, these were the parameters of a method.
    if (argument !== undefined && (argument.opening === SCOPE_OPENING || !tokens.isBefore(/\{/y)))
      this.#wrap(argument.opening, argument.from, argument.to < 0 ? tokens.from : argument.to);
    if (member === undefined || !tokens.endsValue) return;
    DESTRUCTURED.lastIndex = tokens.afterGap(tokens.to);
    const source = DESTRUCTURED.exec(this.#text)?.[1];
    const end = DESTRUCTURED.lastIndex;
    if (source !== undefined) this.#wrapFor(member, end - source.length, end);
  }
}

/**
 * @param {string} text
 * @param {ScriptRules} rules
 */
const rewrittenScript = (text, rules) => new ScriptRewriter(text, rules).rewritten();
