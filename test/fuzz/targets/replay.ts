/** Rewriting of pages, style sheets and scripts for replay. The first line of an input is its Content-Type. */
import { type BodyKind, rewriteBody } from "../../../node/src/replay/rewriting/rewrite.ts";
import { type FuzzTarget, mustHold, plainSeeds } from "../target.ts";

const PAGE = `<!doctype html><html><head><base href="/deep/"><meta http-equiv=refresh content="1;url=/x"><link rel=stylesheet href=a.css integrity=x>
<style>@import "b.css";a{b:url( 'c.png' )}</style></head><body background=d.png><img src=//e.example/f.png srcset="g.png 1x, h.png 2x">
<a href='http://i.example/?a=1&amp;b=2#c'>x</a><iframe srcdoc="&lt;img src=/j.png&gt;"></iframe><svg><image xlink:href=k.png /><style>x</style></svg>
<script>if (top != self) top.location = location.href</script></body></html>`;
const SEEDS = [
  `text/html; charset=utf-8\n${PAGE}`,
  `text/html; charset=shift_jis\n${PAGE}`,
  Buffer.concat([Buffer.from("text/html\n"), Buffer.of(0xff, 0xfe), Buffer.from(PAGE, "utf16le")]),
  'text/css\n@charset "latin1"; @import url(a.css); b{c:image-set("d.png" 1x type("image/png")); e: url(f\\29 .png)} /* url(x) */',
  'text/javascript\nimport a from "/b.js"; window.location = location.pathname; const {location: c} = d',
  'image/svg+xml\n<svg><use href="a.svg#b"/><image href="/c.png"/></svg>',
];
const WORDS = [
  "url(",
  "image-set(",
  "@import ",
  "srcset=",
  "style=",
  "srcdoc=",
  " href=",
  "&quot;",
  "\\",
  "/*",
  "<base ",
  "location",
  "http://",
  "//",
  ",",
  "data:",
];
const KINDS: Readonly<Record<string, BodyKind>> = {
  "text/css": "style",
  "text/javascript": "script",
  "image/svg+xml": "picture",
};
const PLACE = { collection: "main", timestamp: "20200102030405", url: "http://example.org/a/b.html" };

export const replay: FuzzTarget = {
  watched: /\/node\/src\//,
  seeds: () => plainSeeds(SEEDS),
  words: WORDS,
  maxCpuMs: 1_500,
  exercise: (bytes) => {
    const end = bytes.indexOf(10);
    const contentType = Buffer.from(bytes.subarray(0, Math.max(0, end))).toString();
    const kind = KINDS[contentType.split(";", 1)[0] ?? ""] ?? "page";
    const body = rewriteBody({ kind, bytes: bytes.subarray(end + 1), contentType, place: PLACE, purpose: "mp" });
    const isGuarded = kind !== "page" || Buffer.concat(body.parts).includes("<script data-page=");
    mustHold(isGuarded, "a page without the script that leads its own into the archive");
  },
};
