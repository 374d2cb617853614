/** Styles and scripts of pages. They are inline, and the content security policy allows them by digest, so nothing else can run. */
import { createHash } from "node:crypto";
import { globSync, readFileSync } from "node:fs";
import { withoutComments } from "../../model/replay/script-text.ts";
import { Html } from "./html.ts";

const UI = new URL("./", import.meta.url);
const FEATURES = new URL("../../features/", UI);

const styleOf = (files: readonly URL[]): Html =>
  new Html(
    [new URL("base.css", UI), ...files, new URL("screens.css", UI)].map((file) => readFileSync(file, "utf8")).join(""),
  );

/** The shared styles, and the `styles.css` of every feature. */
export const STYLE = styleOf([
  new URL("navigation.css", UI),
  new URL("staff.css", UI),
  ...globSync("**/styles.css", { cwd: FEATURES })
    .sort()
    .map((file) => new URL(file, FEATURES)),
]);
/** For the frame around an archived page, which would otherwise be larger than most pages in it. */
export const FRAMING_STYLE = styleOf([new URL("read/replay/styles.css", FEATURES)]);
const STYLE_DIGESTS = `${digestOf(STYLE.text)} ${digestOf(FRAMING_STYLE.text)}`;
const scriptDigests = new Set<string>();

/** Reads a script, and allows it on pages. Call it when the module is loaded, and put the result in a `<script>` element. */
export function pageScript(file: URL): Html {
  const text = withoutComments(readFileSync(file, "utf8")).replace(/^ +/gm, "");
  scriptDigests.add(digestOf(text));
  return new Html(text);
}

/** The hash source of a script or style sheet for a content security policy. */
export function digestOf(text: string): string {
  return `'sha256-${createHash("sha256").update(text).digest("base64")}'`;
}

/**
 * @param colorsDigest - of the style element with the colours of the archive
 * @param imageSources - other hosts from which the page may load images
 * @param frameSources - the same for frames
 */
export function contentSecurityPolicy(
  colorsDigest: string,
  imageSources: readonly string[],
  frameSources: readonly string[],
): string {
  return [
    "default-src 'none'",
    `style-src ${STYLE_DIGESTS} ${colorsDigest}`,
    `script-src ${[...scriptDigests].sort().join(" ")}`,
    ["img-src", ...imageSources, "'self' data:"].join(" "),
    // For the archived page, and for the toolbar's requests after the reader follows a link.
    ["frame-src 'self'", ...frameSources].join(" "),
    "connect-src 'self'",
    "form-action 'self'",
    "base-uri 'none'",
    "frame-ancestors 'none'",
  ].join("; ");
}
