/**
 * Collects a page's visible content during parsing, and the features that distinguish it from a login form or an empty
 * shell.
 */

/** Enough text to classify a page. */
const MAX_TEXT_CHARS = 64 * 1024;
const MAX_SCRIPT_CHARS = 128 * 1024;
/** A note such as "You are being redirected. Click here if nothing happens." */
const MAX_BARE_CHARS = 400;
const MAX_BARE_LINKS = 3;

/** Elements whose text is not visible. */
const HIDDEN: ReadonlySet<string> = new Set(["iframe", "noscript", "script", "style", "template", "textarea", "title"]);
/** Elements that lie around a page's own content. */
export const AROUND: ReadonlySet<string> = new Set(["aside", "footer", "header", "nav"]);
/** Elements whose text names something, and says nothing. */
const NAMES = /^(?:a|button|h[1-6]|label|select)$/;
const BLOCKS = /^(?:br|div|form|li|p|section|td)$/;

export interface PageContent {
  readonly title: string;
  /** What a browser shows before scripts run; cut where it is long. */
  readonly text: string;
  /** The text without links, headings, controls and what lies around the content. Each block is a line. */
  readonly prose: string;
  /** What browsers without scripts show. */
  readonly noscript: string;
  /** The inline scripts, concatenated. */
  readonly scripts: string;
  /** URLs of external scripts, one per line. */
  readonly scriptUrls: string;
  /** Number of input fields. */
  readonly fields: number;
  readonly passwordFields: number;
  /** Those of them that are in a sidebar, menu, header or footer. */
  readonly passwordFieldsAround: number;
  readonly buttons: number;
  /** Number of links to other pages. */
  readonly links: number;
  /** Number of images, frames, videos and the like. */
  readonly media: number;
  /** The first element ids, in lower case. */
  readonly ids: ReadonlySet<string>;
  /** True when there is next to nothing to read or to follow. */
  readonly isBare: boolean;
}

const MEDIA: ReadonlySet<string> = new Set([
  "audio",
  "canvas",
  "embed",
  "frame",
  "iframe",
  "img",
  "object",
  "svg",
  "video",
]);
const BUTTONS: ReadonlySet<string> = new Set(["submit", "button", "image", "reset"]);
const MAX_IDS = 200;

const plain = (text: string): string => text.replace(/\s+/g, " ").trim();

type Attributes = Readonly<Record<string, string | undefined>>;

export class ContentReader {
  readonly #texts = { title: "", shown: "", prose: "", noscript: "", scripts: "", scriptUrls: "" };
  readonly #ids = new Set<string>();
  /** Hidden elements that are open. */
  readonly #hidden: string[] = [];
  readonly #counts = { fields: 0, passwordFields: 0, passwordFieldsAround: 0, buttons: 0, media: 0 };
  readonly #open = { around: 0, names: 0 };

  open(name: string, attributes: Attributes): void {
    this.#pass(name, 1);
    if (HIDDEN.has(name)) this.#hidden.push(name);
    if (this.#hidden.length === 0 || name === "iframe") this.#count(name, attributes["type"]?.toLowerCase() ?? "text");
    if (name === "script" && attributes["src"] !== undefined) this.#add("scriptUrls", `${attributes["src"]}\n`);
    if (name === "body") this.#add("scripts", `${attributes["onload"] ?? ""};\n`);
    const id = attributes["id"];
    if (id !== undefined && this.#ids.size < MAX_IDS) this.#ids.add(id.toLowerCase());
  }

  text(text: string): void {
    const within = this.#hidden.at(-1);
    if (within === undefined && this.#open.around + this.#open.names === 0)
      this.#add("prose", text.replace(/\s+/g, " "));
    if (within === undefined) this.#add("shown", text);
    else if (within === "script") this.#add("scripts", text);
    else if (this.#hidden.includes("noscript")) this.#add("noscript", text);
    else if (within === "title") this.#add("title", text);
  }

  close(name: string): void {
    this.#pass(name, -1);
    if (this.#hidden.at(-1) === name) this.#hidden.pop();
    if (name === "script") this.#add("scripts", "\n");
    // Keeps the words of adjacent elements separate.
    else if (this.#hidden.length === 0) this.#add("shown", " ");
  }

  /** @param links - how many other pages the page leads to */
  result(links: number): PageContent {
    const { shown, prose, title, noscript, scripts, scriptUrls } = this.#texts;
    const text = plain(shown);
    return {
      title: plain(title),
      text,
      prose,
      noscript: plain(noscript),
      scripts,
      scriptUrls,
      ...this.#counts,
      links,
      ids: this.#ids,
      isBare: text.length <= MAX_BARE_CHARS && links <= MAX_BARE_LINKS,
    };
  }

  #pass(name: string, step: number): void {
    if (AROUND.has(name)) this.#open.around += step;
    else if (NAMES.test(name)) this.#open.names += step;
    else if (BLOCKS.test(name)) this.#add("prose", "\n");
  }

  #count(name: string, type: string): void {
    const counts = this.#counts;
    const isButton = name === "button" || (name === "input" && BUTTONS.has(type));
    if (isButton) counts.buttons += 1;
    if (name === "input" && type === "password") counts.passwordFields += 1;
    if (name === "input" && type === "password" && this.#open.around > 0) counts.passwordFieldsAround += 1;
    if ((name === "input" && !isButton && type !== "hidden") || name === "textarea") counts.fields += 1;
    if (MEDIA.has(name)) counts.media += 1;
  }

  #add(kind: "title" | "shown" | "prose" | "noscript" | "scripts" | "scriptUrls", text: string): void {
    const most = kind === "scripts" ? MAX_SCRIPT_CHARS : MAX_TEXT_CHARS;
    const before = this.#texts[kind];
    if (before.length < most) this.#texts[kind] = before + text.slice(0, most - before.length);
  }
}
