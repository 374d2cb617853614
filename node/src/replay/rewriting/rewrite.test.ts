import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type BodyKind, rewriteBody } from "./rewrite.ts";

const PLACE = { collection: "main", timestamp: "20200102030405", url: "http://example.org/a/b.html" };
const PREFIX = "/main/20200102030405";

/** Without the elements that the archive inserts. */
const OWN = /(?:<script data-page=.*?\]\]><\/script>)+/s;

function rewritten(text: string | Uint8Array, contentType = "text/html; charset=utf-8", kind: BodyKind = "page") {
  const bytes = typeof text === "string" ? Buffer.from(text) : text;
  const body = rewriteBody({ kind, bytes, contentType, place: PLACE, purpose: "mp" });
  return { contentType: body.contentType, text: Buffer.concat(body.parts).toString("latin1").replace(OWN, "") };
}
/** The attributes that keep original URLs, also inside `srcdoc`. */
const KEPT = / data-archived-[a-z-]+=(?:"[^"]*"|&quot;.*?&quot;)/g;
const html = (text: string) => rewritten(text).text.replace(KEPT, "");
const css = (text: string) => rewritten(text, "text/css", "style").text;

test.each([
  ['<a href="/x?a=1&amp;b=2">', `<a href="${PREFIX}mp_/http://example.org/x?a=1&amp;b=2">`],
  ["<A HREF=../../../c.html>", `<A HREF="${PREFIX}mp_/http://example.org/c.html">`],
  ["<img src='//cdn.example.com/i.png' alt=x>", `<img src="${PREFIX}im_/http://cdn.example.com/i.png" alt=x>`],
  [
    '<img srcset="a.png, b,c.png 2x">',
    `<img srcset="${PREFIX}im_/http://example.org/a/a.png, ${PREFIX}im_/http://example.org/a/b,c.png 2x">`,
  ],
  [
    '<div style="background:url(&quot;/a.png&quot;)">',
    `<div style="background:url(&quot;${PREFIX}im_/http://example.org/a.png&quot;)">`,
  ],
  [
    "<link rel=stylesheet href=s.css integrity=sha256-x>",
    `<link rel=stylesheet href="${PREFIX}cs_/http://example.org/a/s.css" >`,
  ],
  ["<link rel=preconnect href=//cdn.example.com>", `<link rel=preconnect href="${PREFIX}mp_/http://cdn.example.com/">`],
  [
    "<svg><image xlink:href=p.png /><use href=#x /></svg>",
    `<svg><image xlink:href="${PREFIX}im_/http://example.org/a/p.png" /><use href=#x /></svg>`,
  ],
  [
    '<meta http-equiv=refresh content="3; URL=next">',
    `<meta http-equiv=refresh content="3; URL=${PREFIX}mp_/http://example.org/a/next">`,
  ],
  ['<meta http-equiv="Content-Security-Policy" content="default-src x">', '<meta  content="default-src x">'],
  [
    "<base href=/deep/><a href=x>",
    `<base href="${PREFIX}mp_/http://example.org/deep/"><a href="${PREFIX}mp_/http://example.org/deep/x">`,
  ],
  ["<a href='http://example.org/a/b.html#part'>", '<a href="#part">'],
  ["<a href=#x href=/y>", "<a href=#x >"],
  ['<meta http-equiv="Content-Security-Policy" http-equiv=refresh content="0;/x">', '<meta   content="0;/x">'],
  ["<style>a{b:url(x.png)}</style>", `<style>a{b:url(${PREFIX}im_/http://example.org/a/x.png)}</style>`],
  [
    "<iframe srcdoc='<img src=x.png>'>",
    `<iframe srcdoc="&lt;img src=&quot;${PREFIX}im_/http://example.org/a/x.png&quot;>">`,
  ],
])("%s is rewritten to point into the archive", (before, after) => {
  expect(html(before)).toBe(after);
});

test.each([
  "<a href=#x>",
  "<a href='javascript:go()'>",
  "<img src=data:image/png;base64,AA>",
  "<a href=mailto:a@example.org>",
  "<!-- <a href=/x> -->",
  "<script>'<a href=/x>'</script>",
  "<p title='http://example.org/'>http://example.org/</p>",
  "<a href",
])("%s stays unchanged", (text) => {
  expect(html(text)).toBe(text);
});

test.each([
  ["@import 'a.css'; b{}", `@import '${PREFIX}cs_/http://example.org/a/a.css'; b{}`],
  ["@import url(a.css);", `@import url(${PREFIX}cs_/http://example.org/a/a.css);`],
  ['x{y:url( "a\\62 .png" )}', `x{y:url( "${PREFIX}im_/http://example.org/a/ab.png" )}`],
  [
    "x{y:image-set('a.png' 1x type('image/png'))}",
    `x{y:image-set('${PREFIX}im_/http://example.org/a/a.png' 1x type('image/png'))}`,
  ],
  ["x{y:url(a\\)b.png)}", `x{y:url(${PREFIX}im_/http://example.org/a/a\\)b.png)}`],
  ["/* url(a.png) */ x{content:'url(a.png)'}", "/* url(a.png) */ x{content:'url(a.png)'}"],
])("%s is rewritten to point into the archive", (before, after) => {
  expect(css(before)).toBe(after);
});

test("a page with very many attributes is still rewritten", { tags: "system" }, () => {
  const repeated = (text: string) => text.repeat(300_000);
  expect(html(`<meta ${repeated("content=x 0123456789 ")}>`)).toMatch(/^<meta content=x 0123456789 /);
  expect(html(`<link rel="${repeated("a ")}" ${repeated("href=x ")}>`)).toContain(`href="${PREFIX}mp_/`);
});

test("a style sheet may contain an image of many megabytes", () => {
  const style = `a{b:url(data:image/png;base64,${"A".repeat(12_000_000)})}`;
  expect(css(`${style}c{d:url(x.png)}`)).toBe(`${style}c{d:url(${PREFIX}im_/http://example.org/a/x.png)}`);
});

test("srcdoc pages are rewritten, except for deeply nested ones", () => {
  const inside = (depth: number): string =>
    depth === 0
      ? "<img src=x>"
      : `<iframe srcdoc="${inside(depth - 1)
          .replaceAll("&", "&amp;")
          .replaceAll('"', "&quot;")}">`;
  expect(html(inside(4))).toContain(`${PREFIX}im_/`);
  expect(html(inside(5))).not.toContain(PREFIX);
});

const script = (text: string) => rewritten(text, "text/javascript", "script").text;

const BASE = JSON.stringify(PLACE.url);

test.each([
  ["a = window.location.href", "a = archivedOwner(window).location.href"],
  ["top.location = a(b).c[0].location", "archivedOwner(archivedTop(top)).location = archivedOwner(a(b).c[0]).location"],
  ["return(a||b).location", "return archivedOwner((a||b)).location"],
  ["if (a) (b).location = c", "if (a) archivedOwner((b)).location = c"],
  ["a?.b.location; a?.b['location']", "archivedOwner(a?.b)?.location; archivedOwner(a?.b)?.['location']"],
  ["location='/x'; f(location)", "archivedLocation='/x'; f(archivedLocation)"],
  ["case 1: { location = a }", "case 1: { archivedLocation = a }"],
  ["a ? b : { location }", "a ? b : { location:archivedLocation }"],
  ["const { location = 1 } = w;", "const { location:archivedLocation = 1 } = archivedOwner(w);"],
  // biome-ignore lint/suspicious/noTemplateCurlyInString: it is the text of a script
  ["`location ${`${location}`} location`", "`location ${`${archivedLocation}`} location`"],
  ["a = b / 2, location, c / 3", "a = b / 2, archivedLocation, c / 3"],
  ["<!-- it's old\nlocation", "<!-- it's old\narchivedLocation"],
  ["if (top !== self) go()", "if (archivedTop(top) !== self) go()"],
  ["eval(a); (0,eval)(b)", "eval(archivedScript(a)); (0,eval)(archivedScript(b))"],
  ['import a from"/a.js"', `import a from"${PREFIX}js_/http://example.org/a.js"`],
  ['import "http://cdn.example/b.js"', `import "${PREFIX}js_/http://cdn.example/b.js"`],
  ["import(a, b); import.meta.url", `import(archivedModule(${BASE},a), b); archivedMeta(${BASE},import.meta).url`],
  ["export { a as location }; location", "export { a as location }; archivedLocation"],
])("the script %s sees the page's original location", (before, after) => {
  expect(script(before)).toBe(after);
});

test.each([
  `a = 'window.location', b = "import x from '/y' \\" top.location"`,
  "// window.location\n/* location.href */ `top.location`",
  "if (a) /[/]location.href/.test(b); c = /top.location/",
  "import a from './a.js'",
  "x = { location: 1, top: 2, get location() {}, import(a) {} }; box.top; new a.location.B()",
  "class A extends B { location = 1; static location() { super.location } eval(a) {} }",
  "import a, { location } from 'b'; location.href",
  "f(location); export const location = 1",
])("the script %s means something else, and stays unchanged", (text) => {
  expect(script(text)).toBe(text);
});

test.each(["(", "`${", "/[", "'\\", "/*", "a.location", "import(a)", "top.", "{location}=", "class "])(
  "a script that repeats %s grows by a bounded amount",
  (piece) => {
    const text = piece.repeat(200_000);
    expect(script(text).length).toBeLessThan(text.length + 5 * 2 ** 20);
  },
);

test.each([
  ["an import map", `<script type=importmap>{"imports":[${'"./",'.repeat(6_000)}""]}</script>`],
  ["a list of images", `<img srcset="${"a, ".repeat(10_000)}">`],
])("%s below a long base grows by a bounded amount", (_name, markup) => {
  const page = `<base href="/${"a".repeat(30_000)}/">${markup}`;
  expect(rewritten(page).text.length).toBeLessThan(16 * 2 ** 20);
});

test("on the replay host, only the first base element counts", () => {
  const domain = "replay.archive.example";
  const space = {
    scheme: "https:",
    domain,
    archive: "https://archive.example",
    pathPrefix: "",
    isShared: true,
  } as const;
  const site = { space, timestamp: PLACE.timestamp, origin: "http://example.org" };
  const bytes = Buffer.from("<base href=one/><base href=two/><iframe src=inner></iframe>");
  const body = rewriteBody({ kind: "page", bytes, contentType: "text/html", place: PLACE, purpose: "mp", site });
  expect(Buffer.concat(body.parts).toString()).toContain('/http://example.org/a/one/inner"');
});

test("a page keeps the text of rewritten attributes, and selectors compare with it", () => {
  expect(rewritten("<a href=/x>").text).toBe(`<a href="${PREFIX}mp_/http://example.org/x" data-archived-href="/x">`);
  expect(css('a[href^="/"] {}')).toBe(
    'a:is([data-archived-href^="/"],[href^="/"]:where(:not([data-archived-href]))) {}',
  );
});

test("URLs are interpreted in the character set of the page", () => {
  const page = Buffer.concat([
    Buffer.from("<a href='"),
    Buffer.of(0xe9),
    Buffer.from("?"),
    Buffer.of(0xe9),
    Buffer.from("'>"),
    Buffer.of(0xe9),
  ]);
  expect(rewritten(page, "text/html; charset=windows-1252")).toEqual({
    contentType: "text/html; charset=windows-1252",
    text: `<a href="${PREFIX}mp_/http://example.org/a/%C3%A9?%E9" data-archived-href="&#233;?&#233;">\u00e9`,
  });
});

test("a page in a character set that is not ASCII-compatible becomes UTF-8", () => {
  const page = Buffer.from("\ufeff<a href=x>é", "utf16le");
  expect(rewritten(page, "text/html")).toEqual({
    contentType: "text/html; charset=utf-8",
    text: `<a href="${PREFIX}mp_/http://example.org/a/x" data-archived-href="x">${Buffer.from("é").toString("latin1")}`,
  });
});

test("our script comes after the doctype and before everything that a page runs", () => {
  const place = (page: string) => {
    const { parts } = rewriteBody({
      kind: "page",
      bytes: Buffer.from(page),
      contentType: "text/html",
      place: PLACE,
      purpose: "mp",
    });
    return Buffer.concat(parts).toString().replace(OWN, "|");
  };
  expect(place("\ufeff<!doctype html>\n<html><head a=b><script>x</script>")).toBe(
    "\ufeff<!doctype html>\n<html><head a=b>|<script>x</script>",
  );
  expect(place("<!-- c --><title>x</title>")).toBe("<!-- c -->|<title>x</title>");
  expect(place("text<b>")).toBe("|text<b>");
  expect(place("")).toBe("|");
});

test("a short page that repeats a long URL does not grow without limit", () => {
  const base = `<base href="http://example.org/${"a".repeat(8_000)}/">`;
  const { length } = rewritten(base + "<a href=x>".repeat(5_000)).text;
  expect(length).toBeGreaterThan(2 ** 20);
  expect(length).toBeLessThan(2 ** 22);
});

test("everything outside of tags stays unchanged, byte for byte", { tags: "system" }, async () => {
  const piece = fc.oneof(
    fc.string({ unit: "binary" }).map((text) => text.replaceAll("<", "")),
    fc.constantFrom(
      "<p class=x>",
      "</p>",
      "<br/>",
      "<!-- <a href=x> -->",
      "<b title='a>b'>",
      "<script>a<b</script>",
      "<title>&amp;</title>",
    ),
  );
  await fc.assert(
    fc.property(fc.array(piece), (pieces) => {
      const page = pieces.join("");
      expect(html(page)).toBe(Buffer.from(page).toString("latin1"));
    }),
  );
});

test("any URL in a page resolves to a path in the archive", async () => {
  const address = fc.oneof(fc.webUrl({ withQueryParameters: true, withFragments: true }), fc.webPath(), fc.string());
  await fc.assert(
    fc.property(address, (value) => {
      const quoted = value.replaceAll("&", "&amp;").replaceAll('"', "&quot;");
      const found = /src="([^"]*)"/.exec(html(`<img src="${quoted}">`))?.[1] ?? "";
      const asked = URL.parse(
        found.replaceAll("&quot;", '"').replaceAll("&lt;", "<").replaceAll("&amp;", "&"),
        `http://archive.example${PREFIX}mp_/${PLACE.url}`,
      );
      expect(
        asked === null || !/^https?:$/.test(asked.protocol) || asked.href.startsWith(`http://archive.example${PREFIX}`),
      ).toBe(true);
    }),
  );
});

test("on the host of a site, a frame with an opaque origin cannot load from the live web", () => {
  const space = {
    scheme: "http:",
    domain: "localhost:8480",
    archive: "http://localhost:8480",
    pathPrefix: "",
  } as const;
  const site = { space, timestamp: PLACE.timestamp, origin: new URL(PLACE.url).origin };
  const body = (text: string) => {
    const bytes = Buffer.from(text);
    const rewritten = rewriteBody({ kind: "page", bytes, contentType: "text/html", place: PLACE, purpose: "mp", site });
    return Buffer.concat(rewritten.parts).toString("latin1");
  };
  const start =
    'srcdoc="&lt;meta http-equiv=&quot;Content-Security-Policy&quot; content=&quot;default-src http://*.localhost:8480 data:';
  const source = 'srcdoc="</br><img src=https://cdn.example/a.png>"';
  for (const sandbox of ["sandbox", "sandbox=allow-scripts", 'SANDBOX="allow-same-origin\u000b"']) {
    expect(body(`<iframe ${sandbox} ${source}></iframe>`), sandbox).toContain(start);
    expect(body(`<iframe ${source} ${sandbox}></iframe>`), sandbox).toContain(start);
  }
  for (const sandbox of ["", 'sandbox="allow-scripts Allow-Same-Origin"']) {
    expect(body(`<iframe ${sandbox} ${source}></iframe>`), sandbox).not.toContain(start);
  }
  // Deeply nested pages are not rewritten.
  let deep = "<iframe sandbox srcdoc='<img src=https://cdn.example/a.png>'>";
  for (let depth = 0; depth < 5; depth += 1)
    deep = `<iframe srcdoc="${deep.replaceAll("&", "&amp;").replaceAll('"', "&quot;")}">`;
  let text = body(deep);
  while (text.includes("&amp;")) text = text.replaceAll("&amp;", "&");
  text = text.replaceAll("&quot;", '"').replaceAll("&lt;", "<");
  expect(text).toMatch(/<meta http-equiv="Content-Security-Policy" content="default-src [^"]+"><iframe/);
});
