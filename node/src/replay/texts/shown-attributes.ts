/** Decides what an element shows, or leads to, by its attributes alone. Pure. */
import { decodeText } from "../../search/text/charset.ts";
import { refreshAddress } from "./link-targets.ts";
import type { Attributes } from "./page-tree.ts";

const LABELS: ReadonlyMap<string, readonly string[]> = new Map([
  ["img", ["alt"]],
  ["input", ["alt", "placeholder", "value"]],
  ["textarea", ["placeholder"]],
  ["option", ["label"]],
  ["optgroup", ["label"]],
  ["ol", ["start"]],
  ["li", ["value"]],
]);
const WITHOUT_LABEL = /^(?:hidden|password|checkbox|radio|file|range|color)$/i;
const LINKS: ReadonlyMap<string, string> = new Map([
  ["a", "href"],
  ["area", "href"],
  ["form", "action"],
  ["button", "formaction"],
  ["input", "formaction"],
]);
const FRAMES: ReadonlyMap<string, string> = new Map([
  ["iframe", "src"],
  ["frame", "src"],
  ["embed", "src"],
  ["object", "data"],
]);

/** The text that an element shows in place of content, or before it. */
export function labelOf(name: string, attributes: Attributes): string {
  if (name === "input" && "checked" in attributes && /^(?:checkbox|radio)$/i.test(attributes["type"] ?? "")) return "✓";
  const names = name === "input" && WITHOUT_LABEL.test(attributes["type"] ?? "") ? undefined : LABELS.get(name);
  return names?.flatMap((one) => attributes[one] ?? []).join(" ") ?? "";
}

/** The address to which an element leads, or whose page it frames. */
export function addressOf(name: string, attributes: Attributes): string | undefined {
  if (name === "meta" && attributes["http-equiv"]?.toLowerCase() === "refresh")
    return refreshAddress(attributes["content"]);
  // The addresses of counters change with each request.
  const isCounter = /^[01](?:px)?$/.test(attributes["width"] ?? "");
  return attributes[LINKS.get(name) ?? (isCounter ? undefined : FRAMES.get(name)) ?? ""];
}

export interface InlineFile {
  readonly mime: string;
  readonly text: string;
}

/** The document of a frame, if the page itself contains it. */
export function framedDocumentOf(name: string, attributes: Attributes): InlineFile | undefined {
  const { srcdoc } = attributes;
  if (name === "iframe" && srcdoc !== undefined) return { mime: "text/html", text: srcdoc };
  return inlineFileOf(attributes[FRAMES.get(name) ?? ""]);
}

/** The content of a `data:` URL. */
export function inlineFileOf(address: string | undefined): InlineFile | undefined {
  const url = address === undefined ? null : URL.parse(address);
  if (url?.protocol !== "data:") return undefined;
  const [, type = "", written = ""] = /^data:([^,]*),([^#]*)/s.exec(url.href) ?? [];
  const decoded = written.replace(/%([\da-f]{2})/gi, (_escape, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  const bytes = Buffer.from(decoded, /; *base64 *$/i.test(type) ? "base64" : "latin1");
  const mime = type.split(";", 1)[0]?.trim().toLowerCase() ?? "";
  return { mime: mime.includes("/") ? mime : "text/plain", text: decodeText(bytes, type, mime === "text/html").text };
}
