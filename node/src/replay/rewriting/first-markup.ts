/** Builds the elements that run the archive's own scripts before anything else in an archived page. */
import { readFileSync } from "node:fs";
import { MEMORY_DATABASE_PATH, type Purpose } from "../../contract/collections/replay-path.ts";
import type { BrowserSettings } from "../../model/replay/browser-settings.ts";
import { withoutComments } from "../../model/replay/script-text.ts";
import type { FlashSettings } from "../flash/flash-settings.ts";
import type { PageLocation } from "./archived-addresses.ts";
import { quoted } from "./markup.ts";
import { PLACE_MEMBERS } from "./script.ts";

const sourceOf = (files: readonly URL[]): string =>
  files.map((file) => withoutComments(readFileSync(file, "utf8")).replace(/^\s+/gm, "")).join("");
const PATCHES = ["patches", "browser"].map((part) => new URL(`../in-page-${part}.js`, import.meta.url));
const VARIANTS = new URL("../variants/in-page-variants.js", import.meta.url);
/** For pages in a frame of the archive. */
export const FRAMED_PARTS = [
  new URL("../printing/in-page-print.js", import.meta.url),
  new URL("../notice/in-page-documents.js", import.meta.url),
];
/** Pages have these in every replay mode. */
const LAST_PARTS = sourceOf([
  new URL("../notice/in-page-notice.js", import.meta.url),
  new URL("../variants/in-page-pictures.js", import.meta.url),
  new URL("../variants/in-page-video.js", import.meta.url),
  new URL("../flash/in-page-flash.js", import.meta.url),
]);
const partsOf = (names: string): string =>
  sourceOf(names.split(" ").map((part) => new URL(`./in-page-${part}.js`, import.meta.url)));

/** Old pages use these names for variables of their own, so they are kept as the archive's script finds them. */
const BUILT_IN =
  "const { URL, Map, Set, Request, Response, Headers, Node, Element, Event, Blob, Proxy, Reflect, JSON } = globalThis;\n";
/** One function, whose text also starts workers and frames. */
const pageScript = scriptElement(`const settings = document.currentScript;
settings.remove();
(function runInPage(page) {
${BUILT_IN}${sourceOf([...PATCHES, VARIANTS])}${partsOf("tokens script addresses requests database code")}if (isWorker) return;
${sourceOf(FRAMED_PARTS)}${partsOf("styles markup elements sprites late place editors frames windows memory")}${LAST_PARTS}})(JSON.parse(settings.dataset.page));
`);

/** A script element. Its code is long and the same in every page, so responses share one copy of its bytes. */
export interface PageScript {
  readonly startTag: string;
  readonly code: string;
  /** Backed by a `SharedArrayBuffer`, which passes between threads without being copied. */
  readonly codeBytes: Uint8Array;
}

export const SCRIPT_END = "</script>";

export function markupOf({ startTag, code }: PageScript): string {
  return startTag + code + SCRIPT_END;
}

interface PatchSettings {
  readonly flash: FlashSettings;
  readonly [forOtherParts: string]: unknown;
}

/**
 * @param files - run one after another, in one scope
 * @returns a function that builds the element; the first file reads its settings from `data-page`
 */
export function patchingScript(files: readonly URL[]): (settings: PatchSettings) => PageScript {
  return scriptElement(BUILT_IN + sourceOf([...PATCHES, ...files]) + LAST_PARTS);
}

function scriptElement(source: string): (settings: object) => PageScript {
  // The block keeps its names out of the page's scope. CDATA keeps XHTML from parsing the script as markup.
  const code = `//<![CDATA[\n{\n${source}}\n//]]>`;
  const codeBytes = Buffer.from(new SharedArrayBuffer(code.length));
  codeBytes.write(code, "latin1");
  return (settings) => ({ startTag: `<script data-page=${quoted(JSON.stringify(settings))}>`, code, codeBytes });
}

export function firstMarkup(
  place: PageLocation & { readonly browser?: BrowserSettings | undefined },
  purpose: Purpose,
  more: PatchSettings,
): PageScript {
  const fixed = { members: PLACE_MEMBERS, databasePath: MEMORY_DATABASE_PATH, ...more };
  return pageScript({ pathPrefix: "", ...place, isOutermost: purpose === "mp", ...fixed });
}
