/** Collects the text of each link of a page while the crawler's parser reads it. */
import type { LinkObserver } from "../../../collect/crawl/links/links.ts";

const MAX_CHARS = 500;
/** Before white space is collapsed. */
const MAX_READ_CHARS = 20 * MAX_CHARS;
const isUnshown = (element: string): boolean => element === "script" || element === "style" || element === "template";
const SEPARATING = /^(?:br|div|p|li|h[1-6]|td|dt|dd|img|figcaption)$/;

interface Anchor {
  readonly url: string;
  text: string;
  alt: string;
}

/** A target that occurs several times gets its first text that is not empty. */
export class LinkTexts implements LinkObserver {
  readonly pages = new Map<string, string>();
  readonly embedded = new Map<string, string>();
  #anchor: Anchor | undefined;
  #unshown = 0;

  link(kind: "pages" | "embedded", url: string, element: string, alt = ""): void {
    if (kind === "pages" && element === "a") this.#anchor ??= { url, text: "", alt: "" };
    else keep(this[kind], url, alt);
  }

  open(element: string, { alt = "" }: { readonly alt?: string | undefined }): void {
    // As in browsers, a link ends where the next one begins.
    if (element === "a") this.#endAnchor();
    if (isUnshown(element)) this.#unshown += 1;
    if (this.#anchor !== undefined && SEPARATING.test(element)) this.text(" ");
    if (this.#anchor?.alt === "") this.#anchor.alt = alt.trim();
  }

  text(text: string): void {
    const anchor = this.#anchor;
    if (anchor !== undefined && this.#unshown === 0 && anchor.text.length < MAX_READ_CHARS) anchor.text += text;
  }

  close(element: string): void {
    if (element === "a") this.#endAnchor();
    if (isUnshown(element)) this.#unshown -= 1;
    if (this.#anchor !== undefined && SEPARATING.test(element)) this.text(" ");
  }

  #endAnchor(): void {
    if (this.#anchor !== undefined) keep(this.pages, this.#anchor.url, this.#anchor.text.trim() || this.#anchor.alt);
    this.#anchor = undefined;
  }
}

function keep(texts: Map<string, string>, url: string, text: string): void {
  if (texts.has(url)) return;
  const shown = text.slice(0, MAX_READ_CHARS).replace(/\s+/g, " ").trim().slice(0, MAX_CHARS).toWellFormed();
  if (shown !== "") texts.set(url, shown);
}
