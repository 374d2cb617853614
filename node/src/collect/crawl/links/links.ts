/** Finds the links of a page, an SVG image or an XSLT sheet: to other pages, and to resources such as images and styles. */
import { Parser } from "htmlparser2";
import { isSearchField } from "../../../model/crawls/site-search.ts";
import { encodeAs } from "../../../search/text/charset.ts";
import { metaPolicyOf, type ReferrerPolicy, referrerPolicyOf } from "../fetch/referrer.ts";
import { type Omission, unread } from "../report/omissions.ts";
import { ContentReader, type PageContent } from "../report/page-content.ts";
import { FormReader, type PageForm } from "../report/page-forms.ts";
import { crawlableUrl } from "../scope/scope.ts";
import { type ImportMap, mappedModules, readImportMap } from "./import-map.ts";
import { lazyAddress } from "./lazy-attributes.ts";
import { LinkSet, MAX_LINKS } from "./link-set.ts";
import { MarkupMarks } from "./page-marks.ts";
import { scriptRedirect } from "./script-redirects.ts";
import { scriptUrls } from "./script-urls.ts";
import { styleUrls } from "./style-urls.ts";
import { asResultElement, sheetUrls, styleSheetOf } from "./xslt.ts";

export interface PageLinks {
  /** Links to other pages. */
  readonly pages: readonly string[];
  /** What a browser loads to show the page. */
  readonly embedded: readonly string[];
}

/** A client-side redirect. */
export interface ClientRedirect {
  readonly url: string;
  /** Cookies that its scripts set first, each in `Set-Cookie` form. */
  readonly cookies: readonly string[];
}

export interface HtmlPage extends PageLinks {
  /** Those of `embedded` that are shown as documents of their own. */
  readonly frames: readonly string[];
  /** Whether a limit may have kept resources out of `embedded`. */
  readonly mayEmbedMore: boolean;
  /** `undefined` if the page does not redirect. */
  readonly forward: ClientRedirect | undefined;
  /** A `meta` element loads the same URL again soon. */
  readonly reloads: boolean;
  readonly content: PageContent;
  readonly forms: readonly PageForm[];
  /** A browser would show more than the static HTML. */
  readonly needsBrowser: boolean;
  /** A link to a page in whose path parts repeat, such as `/a/b/a/b/a/b/a/b`. */
  readonly repeatingLink: string | undefined;
  readonly omissions: readonly Omission[];
  /** What its links are relative to. */
  readonly base: string;
  readonly importMap: ImportMap | undefined;
  /** That of a `meta` element. */
  readonly policy: ReferrerPolicy | undefined;
  /** Of the links whose elements have their own, by URL. */
  readonly policies: ReadonlyMap<string, ReferrerPolicy>;
  readonly marks: MarkupMarks;
}

/** Follows the reading of a page, as for the texts of its links. `link` is called between `open` and `close` of its element. */
export interface LinkObserver {
  open(element: string, attributes: Attributes): void;
  link?(kind: keyof PageLinks, url: string, element: string, alt: string | undefined): void;
  text(text: string): void;
  close(element: string): void;
}

/** Maximum nesting depth. The parser scans all open elements for each end tag; real pages do not nest this deep. */
const MAX_DEPTH = 2_000;
const PARSE_CHUNK_CHARS = 32 * 1024;
/** Each one is merged with all earlier ones. */
const MAX_IMPORT_MAPS = 10;
/** Limits the work for the scripts inside one page. Each costs `SCRIPT_COST`, and one more for each URL in it. */
const SCRIPT_BUDGET = 2 * MAX_LINKS;
const SCRIPT_COST = 10;
const NONE: readonly string[] = [];

const SVG_REFERRERS = [
  "image",
  "feimage",
  "use",
  "pattern",
  "lineargradient",
  "radialgradient",
  "filter",
  "textpath",
  "mpath",
  "font-face-uri",
];
/** Attributes that reference page resources. */
const EMBEDDING: Readonly<Record<string, readonly string[]>> = {
  link: ["href", "data-href"],
  img: ["src"],
  script: ["src", "href", "xlink:href"],
  source: ["src"],
  video: ["src", "poster"],
  audio: ["src"],
  track: ["src"],
  embed: ["src"],
  object: ["data"],
  input: ["src"],
  iframe: ["src"],
  frame: ["src"],
  applet: ["archive", "code"],
  bgsound: ["src"],
  body: ["background"],
  table: ["background"],
  tr: ["background"],
  td: ["background"],
  th: ["background"],
  ...Object.fromEntries(SVG_REFERRERS.map((name) => [name, ["href", "xlink:href"]])),
};
const FRAMING: ReadonlySet<string> = new Set(["iframe", "frame", "object", "embed"]);
/** Attributes with CSS values: `style`, and the presentation attributes of SVG. */
const STYLE_ATTRIBUTE = /^(?:style|fill|stroke|filter|mask|clip-path|cursor|marker-(?:start|mid|end))$/;
const CANDIDATE_LISTS: Readonly<Record<string, string>> = { img: "srcset", source: "srcset", link: "imagesrcset" };
/** `link` relations of resources. Others, such as `next` and `alternate`, lead to pages. */
const EMBEDDED_RELATIONS = /\b(?:stylesheet|icon|apple-touch-icon|manifest|preload|modulepreload)\b/i;
/** `link` relations that are neither for navigation nor for rendering. */
const IGNORED_RELATIONS = /\b(?:dns-prefetch|preconnect|pingback|edituri|shortlink)\b/i;
// NOTE: these patterns run on megabytes of untrusted input. Adjacent parts must not match the same text, or a page of
// only spaces would take hours.
/** Matches trimmed text. */
const REFRESH = /^([\d.]*)(?:$|(?:\s*[;,]\s*(?:url\s*=\s*)?|\s*url\s*=\s*)(?:["']?([^"']+))?)/i;
/** Option values of a menu whose script opens the selection. */
const MENU_ADDRESS = /^\s*(?:https?:\/\/|\/(?!\/)\S|[^\s:]{1,200}\.(?:s?html?|php|aspx?|jsp|cgi)(?:[?#]|\s*$))/i;
const BEYOND_ASCII = /[^\0-\x7f]+/;
/** One candidate of `srcset`, trimmed: a URL that a comma ends, or a URL with a descriptor. */
const CANDIDATE = /[\s,]*(?:(\S*[^\s,]),+(?=\s|$)|(\S+)(?:\s[^,]*)?)/g;

/** A page that refreshes later than this is content, not a redirect. */
const LONGEST_REFRESH_S = 10;
/** Maximum nesting of documents inside attributes. */
const MAX_INNER = 2;

/**
 * @param url - of the page; links are relative to it unless the page names another base
 * @param charset - of the page
 */
export function readHtml(html: string, url: string, charset = "utf-8", observer?: LinkObserver): HtmlPage {
  return new HtmlReader({ url, charset, inner: 0, syntax: "html", observer }, url).read(html);
}

/** The same in short steps, between which the caller can let other work run. */
export function readHtmlInSteps(html: string, url: string, charset: string): Generator<void, HtmlPage> {
  return new HtmlReader({ url, charset, inner: 0, syntax: "html" }, url).steps(html);
}

/** @param resultBase - for an XSLT sheet: URL of the document that it transforms, to which its output is relative */
export function readXml(
  xml: string,
  url: string,
  resultBase?: string,
): PageLinks & Pick<HtmlPage, "omissions" | "needsBrowser"> {
  const context = { url, charset: "utf-8", inner: 0, syntax: resultBase === undefined ? "xml" : "xslt" } as const;
  const { pages, embedded, omissions, needsBrowser } = new HtmlReader(context, resultBase ?? url).read(xml);
  return { pages, embedded, omissions, needsBrowser };
}

interface DocumentContext {
  readonly url: string;
  readonly charset: string;
  /** Nesting depth of this document. */
  readonly inner: number;
  readonly syntax: "html" | "xml" | "xslt";
  readonly observer?: LinkObserver | undefined;
}

class HtmlReader {
  readonly #place: DocumentContext;
  readonly #url: string;
  readonly #pages = new LinkSet();
  readonly #embedded = new LinkSet();
  readonly #frames = new LinkSet();
  readonly #content = new ContentReader();
  readonly #forms = new FormReader();
  readonly #policies = new Map<string, ReferrerPolicy>();
  readonly #marks = new MarkupMarks();
  #base: string;
  /** Since the last tag. */
  #text = "";
  #scriptType = "";
  #importMap: ImportMap | undefined;
  #importMaps = 0;
  #scriptBudget = SCRIPT_BUDGET;
  #policy: ReferrerPolicy | undefined;
  #depth = 0;
  #refresh: string | undefined;
  #reloads = false;
  #needsBrowser = false;

  constructor(place: DocumentContext, base: string) {
    this.#place = place;
    this.#url = place.url;
    this.#base = base;
  }

  read(html: string): HtmlPage {
    for (const steps = this.steps(html); ;) {
      const step = steps.next();
      if (step.done === true) return step.value;
    }
  }

  *steps(html: string): Generator<void, HtmlPage> {
    const { syntax } = this.#place;
    const parser = new Parser(
      {
        onopentag: (name, attributes) =>
          syntax === "xslt" ? this.#openInSheet(name, attributes) : this.#open(name, attributes),
        ontext: (text) => {
          this.#text += text;
          this.#content.text(text);
          this.#place.observer?.text(text);
        },
        onclosetag: (name) => this.#close(name),
        onprocessinginstruction: (_name, instruction) => this.#instruction(instruction),
      },
      { xmlMode: syntax !== "html", lowerCaseTags: true, lowerCaseAttributeNames: true },
    );
    for (let at = 0; at < html.length && this.#depth <= MAX_DEPTH; at += PARSE_CHUNK_CHARS) {
      if (at > 0) yield;
      parser.write(html.slice(at, at + PARSE_CHUNK_CHARS));
    }
    if (this.#depth <= MAX_DEPTH) parser.end();
    const pages = this.#pages.list;
    const content = this.#content.result(pages.length);
    const isUnread = this.#depth > MAX_DEPTH || this.#scriptBudget <= 0;
    return {
      pages,
      embedded: this.#embedded.list,
      frames: this.#frames.list,
      mayEmbedMore: isUnread || this.#embedded.isFull,
      forward: this.#forward(content),
      reloads: this.#reloads,
      content,
      forms: this.#forms.forms,
      needsBrowser: this.#needsBrowser,
      repeatingLink: this.#pages.repeating,
      omissions: [
        ...this.#pages.omissions("page-links"),
        ...this.#embedded.omissions("page-links"),
        ...unread("page-unread", isUnread),
      ],
      base: this.#base,
      importMap: this.#importMap,
      policy: this.#policy,
      policies: this.#policies,
      marks: this.#marks,
    };
  }

  #instruction(instruction: string): void {
    const sheet = styleSheetOf(instruction);
    if (sheet === undefined) return;
    this.#embedded.add(sheet.link, this.#url);
    this.#needsBrowser ||= sheet.isXslt;
  }

  #openInSheet(name: string, attributes: Attributes): void {
    for (const link of sheetUrls(name, attributes)) this.#embedded.add(link, this.#url);
    this.#open(name, asResultElement(attributes));
  }

  #open(name: string, attributes: Attributes): void {
    this.#depth += 1;
    this.#readSettings(name, attributes);
    this.#marks.open(name, attributes, this.#base);
    this.#place.observer?.open(name, attributes);
    this.#addLinks(name, attributes);
    if (name === "iframe" && attributes["srcdoc"] !== undefined) this.#readInner(attributes["srcdoc"]);
    const refresh = promptRefreshLink(refreshValue(name, attributes));
    if (refresh === "") this.#reloads = true;
    else this.#refresh ??= refresh;
    this.#needsBrowser ||= needsBrowser(name, attributes);
    this.#text = "";
    this.#content.open(name, attributes);
    this.#forms.open(name, attributes, this.#base);
  }

  #readSettings(name: string, attributes: Attributes): void {
    if (name === "base" && this.#base === this.#url) {
      this.#base = crawlableUrl(attributes["href"] ?? "", this.#url) ?? this.#url;
    } else if (name === "meta" && attributes["name"]?.toLowerCase() === "referrer") {
      this.#policy = metaPolicyOf(attributes["content"]) ?? this.#policy;
    } else if (name === "script") {
      this.#scriptType = (attributes["type"] ?? "").trim();
    }
  }

  #addLinks(name: string, attributes: Attributes): void {
    const add = (links: LinkSet, link: string) => {
      const encoded = encodeLikeBrowsers(link, this.#place.charset);
      const url = links.add(encoded, this.#base);
      if (links === this.#pages && !links.isFull) this.#marks.link(encoded, this.#base, url, attributes["rel"]);
      this.#observe(links, encoded, name, attributes);
      const policy = url === undefined ? undefined : policyOf(attributes);
      if (url !== undefined && policy !== undefined) this.#policies.set(url, policy);
    };
    for (const link of pageLinks(name, attributes)) add(this.#pages, link);
    for (const link of scriptedLinks(name, attributes, this.#url)) add(this.#pages, link);
    for (const link of embeddedLinks(name, attributes)) {
      add(this.#embedded, link);
      if (FRAMING.has(name)) add(this.#frames, link);
    }
    for (const attribute in attributes) {
      if (STYLE_ATTRIBUTE.test(attribute)) this.#embed(styleUrls(attributes[attribute] ?? ""));
    }
  }

  /** Also reports a repeated link, which may be the first with a text. */
  #observe(links: LinkSet, link: string, name: string, attributes: Attributes): void {
    const { observer } = this.#place;
    if (observer?.link === undefined || links.isFull || link.startsWith("#")) return;
    const url = crawlableUrl(link.trim(), this.#base);
    if (url !== undefined) observer.link(links === this.#pages ? "pages" : "embedded", url, name, attributes["alt"]);
  }

  #close(name: string): void {
    this.#depth -= 1;
    if (name === "style") this.#embed(styleUrls(this.#text));
    if (name === "script") this.#readScript(this.#text);
    this.#text = "";
    this.#content.close(name);
    this.#forms.close(name);
    this.#place.observer?.close(name);
  }

  #readScript(code: string): void {
    const base = this.#base;
    if (this.#scriptType === "importmap" && this.#importMaps < MAX_IMPORT_MAPS) {
      this.#importMaps += 1;
      this.#importMap = readImportMap(code, base, this.#importMap);
      this.#embed(mappedModules(this.#importMap));
    } else if (PROGRAM.test(this.#scriptType) && this.#scriptBudget > 0) {
      const urls = scriptUrls(code, { url: base, base, importMap: this.#importMap });
      this.#scriptBudget -= SCRIPT_COST + urls.length;
      this.#embed(urls);
    }
  }

  #embed(links: readonly string[]): void {
    for (const link of links) this.#embedded.add(link, this.#base);
  }

  #readInner(html: string): void {
    const { inner } = this.#place;
    if (inner >= MAX_INNER) return;
    const { embedded, pages } = new HtmlReader({ ...this.#place, inner: inner + 1, syntax: "html" }, this.#base).read(
      html,
    );
    this.#embed(embedded);
    for (const link of pages) this.#pages.add(link, this.#base);
  }

  /**
   * Only bare pages count: pages with content refresh for slide shows, and their scripts navigate on clicks or on small
   * screens.
   */
  #forward({ scripts, isBare }: PageContent): ClientRedirect | undefined {
    if (!isBare) return undefined;
    const refresh = this.#refresh === undefined ? undefined : crawlableUrl(this.#refresh, this.#base);
    if (refresh !== undefined) return { url: refresh, cookies: [] };
    const jump = scriptRedirect(scripts, this.#url);
    const url = jump === undefined ? undefined : this.#pages.resolve(jump.url, this.#base);
    return jump === undefined || url === undefined ? undefined : { url, cookies: jump.cookies };
  }
}

/** What a style sheet loads. @param url - of the style sheet */
export function styleLinks(css: string, url: string): readonly string[] {
  const links = new LinkSet();
  for (const link of styleUrls(css)) links.add(link, url);
  return links.list;
}

type Attributes = Readonly<Record<string, string | undefined>>;

const policyOf = ({ rel = "", referrerpolicy }: Attributes): ReferrerPolicy | undefined =>
  /\bnoreferrer\b/i.test(rel) ? "no-referrer" : referrerPolicyOf(referrerpolicy);

function pageLinks(name: string, attributes: Attributes): readonly string[] {
  if (name === "a" || name === "area") return given(attributes["href"] ?? attributes["xlink:href"]);
  if (name === "link") {
    const relation = attributes["rel"] ?? "";
    return EMBEDDED_RELATIONS.test(relation) || IGNORED_RELATIONS.test(relation) ? [] : given(attributes["href"]);
  }
  return given(REFRESH.exec(refreshValue(name, attributes))?.[2]);
}

/** Links of elements that navigate when clicked or selected. */
function scriptedLinks(name: string, attributes: Attributes, url: string): readonly string[] {
  if (name === "option") return MENU_ADDRESS.test(attributes["value"] ?? "") ? given(attributes["value"]) : NONE;
  const script = attributes["onclick"];
  return script === undefined ? NONE : given(scriptRedirect(script, url)?.url);
}

/** Browsers encode a query in the charset of its page, and the rest of a URL in UTF-8. */
function encodeLikeBrowsers(link: string, charset: string): string {
  const query = /\?[^#]*/.exec(link)?.[0] ?? "";
  if (/^utf-/.test(charset) || !BEYOND_ASCII.test(query)) return link;
  const escaped = query.replace(new RegExp(BEYOND_ASCII, "g"), (text) =>
    encodeAs(text, charset).toString("hex").toUpperCase().replace(/../g, "%$&"),
  );
  return link.replace(query, () => escaped);
}

/** The value of a `meta` refresh element; otherwise empty. */
function refreshValue(name: string, attributes: Attributes): string {
  const refreshes = name === "meta" && attributes["http-equiv"]?.toLowerCase() === "refresh";
  return refreshes ? (attributes["content"] ?? "").trim() : "";
}

/** @param value - of a `Refresh` header or element. @returns its link, empty for the page itself; `undefined`: none, or a late one */
export function promptRefreshLink(value: string): string | undefined {
  const found = value === "" ? null : REFRESH.exec(value);
  return found === null || Number(found[1]) > LONGEST_REFRESH_S ? undefined : (found[2] ?? "");
}

function embeddedLinks(name: string, attributes: Attributes): readonly string[] {
  const isEmbedding = name !== "link" || EMBEDDED_RELATIONS.test(attributes["rel"] ?? "");
  const links: string[] = [];
  for (const attribute of isEmbedding ? (EMBEDDING[name] ?? NONE) : NONE) links.push(...given(attributes[attribute]));
  if (isMovie(name, attributes)) links.push(...given(attributes["value"]));
  const list = CANDIDATE_LISTS[name];
  if (list !== undefined) links.push(...candidates(attributes[list] ?? ""));
  for (const attribute in attributes) links.push(...lazyLinks(name, attribute, attributes[attribute] ?? ""));
  return links;
}

const isMovie = (name: string, attributes: Attributes): boolean =>
  name === "param" && /^(?:movie|src)$/i.test(attributes["name"] ?? "");

function lazyLinks(name: string, attribute: string, text: string): readonly string[] {
  const address = lazyAddress(name, attribute, text);
  if (address === undefined) return NONE;
  if (address.kind === "urls") return address.values;
  return address.kind === "style" ? styleUrls(address.value) : candidates(address.value);
}

const given = (link: string | undefined): readonly string[] => (link === undefined || link === "" ? NONE : [link]);

/** An attribute can contain millions of URLs. */
function* firstOf<T>(found: Iterable<T>): Generator<T, void> {
  let count = 0;
  for (const one of found) {
    if (count >= MAX_LINKS) return;
    count += 1;
    yield one;
  }
}

function candidates(srcset: string): readonly string[] {
  if (srcset === "") return NONE;
  const found = firstOf(srcset.trim().matchAll(CANDIDATE));
  return Array.from(found, ([, alone, described]) => alone ?? described ?? "");
}

/** Executable `script` types; the others hold data, such as metadata for search engines. */
const PROGRAM = /^(?:module|(?:text|application)\/(?:x-)?(?:java|ecma)script)?$/i;
/** Elements that load more content, automatically or when played. */
const ACTIVE: ReadonlySet<string> = new Set(["iframe", "frame", "video", "audio", "object", "embed"]);

/**
 * Whether an element makes a browser show more than the static HTML.
 *
 * @param name - the element name; it and the attribute names are lower case
 */
function needsBrowser(name: string, attributes: Readonly<Record<string, string | undefined>>): boolean {
  const isProgram = name === "script" && PROGRAM.test((attributes["type"] ?? "").trim());
  const type = name === "input" ? (attributes["type"] ?? "text").toLowerCase() : "";
  const isSearch = type === "search" || (type === "text" && isSearchField(attributes["name"] ?? ""));
  return isProgram || isSearch || ACTIVE.has(name) || (attributes["onload"] ?? attributes["onchange"]) !== undefined;
}
