/** What each format refers to. */
import { describe, expect, test } from "vitest";
import type { LinkSource } from "../frontier/targets.ts";
import { readHtml } from "./links.ts";
import { type ResourceFormat, referencesOf, sniffedFormat } from "./references.ts";

const SITE = "https://site.example";
const NOW = "2026-01-01T01:00:00Z";

const read = (format: ResourceFormat, text: string, source?: LinkSource) =>
  referencesOf(format, { url: `${SITE}/a/file?token=7`, text, date: new Date(NOW), policy: undefined, source });
const short = (urls: readonly string[]) => urls.map((url) => url.replace(`${SITE}/a/`, "").replace(SITE, "")).join(" ");
const named = (format: ResourceFormat, text: string, source?: LinkSource) => short(read(format, text, source).embedded);

test.each([
  ['@import"a.css";@import /* x */ url(b.css) print;', "a.css b.css"],
  ['p{background:-webkit-image-set(url("a.png") 1x,"b.avif" type("image/avif") 2x);content:"c.png"}', "a.png b.avif"],
  ['@font-face{src:local("Quill"),url(a.woff2)format("woff2"),url( \'b.eot?#iefix\' )}', "a.woff2 b.eot?"],
  [String.raw`p{background:url(a\(1\).png),url(\62 .png)}.w-\[it\'s\]{cursor:url(c.cur)}`, "a(1).png b.png c.cur"],
  ['/* url(a.png) */@namespace url(http://www.w3.org/1999/xhtml);p{content:"url(b.png)";fill:url(#c)}', ""],
])("style %s", (css, expected) => {
  expect(named("style", css)).toBe(expected);
});

test.each([
  ['import"./a.js";import b,{c}from"../b.js";export*from"/c.js";import"react"', "a.js /b.js /c.js"],
  ['import(`./a.js`);import("./b.json",{with:{type:"json"}});import("./c"+d)', "a.js b.json"],
  [`import(\`./\${name}.js\`)`, ""],
  ['new URL("a.wasm",import.meta.url);new URL(".",import.meta.url);import.meta.resolve("./b.js")', "a.wasm b.js"],
  ['new Worker("w.js",{});new Worker("a"+b);navigator.serviceWorker.register("/sw.js")', "/page/w.js /sw.js"],
  ['self.importScripts("a.js", "b.js", "c" + d)', "a.js b.js"],
  ['// import "./a.js"\nlet s = \'import("./b.js")\', r = /import"\\/c.js"/; Array.from("./d")', ""],
  ['let deps=["a/x.css","./y.css","z.css","other/z.css"];import("./x.js")', "x.js x.css y.css"],
  ['let a = 1 # 2; import("./a.js")', "a.js"],
])("script %s", (code, expected) => {
  expect(named("script", code, { base: `${SITE}/page/` })).toBe(expected);
});

test("the import map of a page applies to its modules", () => {
  const map = { imports: { one: "/one.js", "lib/": "/lib/" }, scopes: { "/a/": { one: "/old.js" } } };
  const html = `<script type="importmap">${JSON.stringify(map)}</script><script type="module">import "lib/b.js"</script>
    <script type="text/template">import "./no.js"</script>`;
  const { embedded, importMap } = readHtml(html, `${SITE}/`);
  expect(short(embedded)).toBe("/one.js /old.js /lib/b.js");
  expect(named("script", 'import "one"; import "lib/c.js"; import "constructor"', { importMap })).toBe(
    "/old.js /lib/c.js",
  );
});

test("manifests, SVG images and XSLT sheets", () => {
  const manifest = { icons: [{ src: "a.png" }, null], shortcuts: [{ icons: [{ src: "/b.png" }] }], screenshots: 4 };
  expect(named("manifest", JSON.stringify(manifest))).toBe("a.png /b.png");
  const svg = `<?xml-stylesheet type="text/css" href="a.css"?><svg><style><![CDATA[@import "b.css";]]></style>
    <script href="c.js"/><use xlink:href="d.svg#x"/><feImage href="e.png"/><path fill="url(f.svg#g)" mask="url(#m)"/></svg>`;
  expect(named("svg", svg)).toBe("a.css b.css c.js d.svg e.png f.svg");
  expect(read("xml", "<?xml-stylesheet type='text/xsl' href='s?a=1&amp;b'?><list/>")).toMatchObject({
    embedded: [`${SITE}/a/s?a=1&b`],
    needsBrowser: true,
  });
  const sheet = `<xsl:stylesheet><xsl:import href="a.xsl"/><xsl:variable select="document('b.xml')/c | document('')"/>
    <xsl:template><link rel="stylesheet" href="c.css"/><img src="{@file}"/></xsl:template></xsl:stylesheet>`;
  expect(named("xslt", sheet, { base: `${SITE}/page/list.xml` })).toBe("a.xsl b.xml /page/c.css");
});

test.each([
  ["text/html", "#EXTM3U\n", "hls"],
  ["application/octet-stream", '<?xml version="1.0"?><!-- <html> --><MPD type="static">', "dash"],
  ["text/plain", '<xsl:stylesheet version="1.0">', "xslt"],
  ["application/json", '{"short_name":"Ferns"}', "manifest"],
  ["application/json", '{"icons":[]}', undefined],
  ["text/plain", 'import "./a.js"', undefined],
])("%s with %s", (type, head, format) => {
  expect(sniffedFormat(`${SITE}/file.js`, type, head)).toBe(format);
});

describe("HLS", () => {
  test("a master playlist names all variants and renditions, and passes on its variables", () => {
    const { embedded, source } = read(
      "hls",
      `#EXTM3U\r\n#EXT-X-DEFINE:QUERYPARAM="token"\r\n#EXT-X-MEDIA:TYPE=SUBTITLES,NAME="a,URI=b",URI="de.m3u8"
#EXT-X-SESSION-KEY:METHOD=SAMPLE-AES,URI="/licence",KEYFORMAT="com.example"
#EXT-X-STREAM-INF:BANDWIDTH=1\nlow.m3u8?t={$token}\n#EXT-X-STREAM-INF:BANDWIDTH=2\nhigh.m3u8
#EXT-X-I-FRAME-STREAM-INF:URI="frames.m3u8"`,
    );
    expect(short(embedded)).toBe("de.m3u8 low.m3u8?t=7 high.m3u8 frames.m3u8");
    const media = `#EXTM3U\n#EXT-X-DEFINE:IMPORT="token"\n#EXT-X-KEY:METHOD=AES-128,URI="key?{$token}"
#EXT-X-MAP:URI="init.mp4"\n#EXTINF:4,\n#EXT-X-BYTERANGE:5@0\nall.mp4\n#EXTINF:4,\n#EXT-X-BYTERANGE:5\nall.mp4\n#EXT-X-ENDLIST`;
    expect(named("hls", media, source)).toBe("key?7 init.mp4 all.mp4");
  });

  test("of a live stream, the last ten minutes are taken", () => {
    const segments = [1, 2, 3, 4].map((n) => `#EXT-X-KEY:URI="k${n}"\n#EXTINF:300,\n${n}.ts\n`).join("");
    const live = `#EXTM3U\n#EXT-X-MAP:URI="init"\n${segments}`;
    expect(named("hls", live)).toBe("init k3 3.ts k4 4.ts");
    expect(read("hls", live).omissions).toEqual([{ kind: "stream", links: 0 }]);
    expect(read("hls", `${live}#EXT-X-ENDLIST`).embedded).toHaveLength(9);
  });

  test("a list of radio stations is not followed", () => {
    expect(named("hls", "#EXTM3U\n#EXTINF:-1,Radio\n/live.mp3")).toBe("");
  });
});

const mpd = (content: string, attributes = 'mediaPresentationDuration="PT5S"') =>
  `<MPD ${attributes}><Period><AdaptationSet>${content}</AdaptationSet></Period></MPD>`;
const timeline = (entries: string) =>
  `<Representation><SegmentTemplate media="$Time$"><SegmentTimeline>${entries}</SegmentTimeline></SegmentTemplate></Representation>`;
const LIVE = 'type="dynamic" availabilityStartTime="2026-01-01T00:00:00Z"';

test.each([
  [
    "numbers, lowest quality first",
    mpd(`<SegmentTemplate timescale="10" duration="20" initialization="$RepresentationID$/i" media="$Bandwidth$/$Number%02d$$$"/>
      <Representation id="b" bandwidth="9"><SegmentTemplate startNumber="0"/></Representation><Representation id="a" bandwidth="1"/>`),
    "a/i 1/01$ 1/02$ 1/03$ b/i 9/00$ 9/01$ 9/02$",
  ],
  ["a timeline", mpd(timeline('<S t="0" d="1" r="1"/><S d="1" r="-1"/>')), "0 1 2 3 4"],
  ["large times", mpd(timeline('<S t="17000000000000001" d="2" r="1"/>')), "17000000000000001 17000000000000003"],
  [
    "a list",
    mpd(`<BaseURL>v/</BaseURL><BaseURL>/mirror/</BaseURL><Representation><SegmentList><Initialization sourceURL="i"/>
      <SegmentURL media="1"/><SegmentURL media="2"/></SegmentList></Representation>`),
    "v/i v/1 v/2",
  ],
  [
    "one file",
    mpd('<Representation><BaseURL>a.mp4</BaseURL><SegmentBase indexRange="0-9"/></Representation>'),
    "a.mp4",
  ],
  [
    "periods",
    `<MPD mediaPresentationDuration="PT1M">${["x", "y"]
      .map(
        (name, at) =>
          `<Period start="PT${at * 40}S"><AdaptationSet><Representation><SegmentTemplate duration="20" media="${name}$Number$"/></Representation></AdaptationSet></Period>`,
      )
      .join("")}</MPD>`,
    "x1 x2 y1",
  ],
  [
    "live numbers",
    mpd('<Representation><SegmentTemplate duration="250" media="$Number$"/></Representation>', LIVE),
    "13 14",
  ],
  ["a live timeline", mpd(timeline('<S t="0" d="300" r="9"/>'), LIVE), "2400 2700"],
])("DASH with %s", (_name, xml, expected) => {
  expect(named("dash", xml)).toBe(expected);
});

test("a manifest that describes endless segments is cut off, and that is reported", { tags: "system" }, () => {
  const { embedded, omissions } = read("dash", mpd(timeline('<S d="1" r="99999999999999999"/>')));
  expect(embedded).toHaveLength(100_000);
  expect(omissions).toEqual([{ kind: "stream", links: 0 }]);
});

test("a regular expression with endless groups of one name is passed over", { tags: "system" }, () => {
  expect(named("script", `/${"(?<a>)|".repeat(300_000)}/; import("./a.js")`)).toBe("a.js");
});

test.each<[ResourceFormat, string, string]>([
  ["style", "url(", "\\"],
  ["style", "url(", " "],
  ["style", "@import", "/*"],
  ["style", "@import", '("'],
  ["script", "import(", "("],
  ["script", "import(", "`${"],
  ["script", "import(/", "("],
  ["script", "import", " "],
  ["script", "import(", "(yield"],
  ["hls", "#EXT-X-KEY:", ',A="'],
  ["hls", "#EXT-X-", "\n"],
  ["dash", "<MPD>", "<Period>"],
  ["xslt", '<a b="', "document('"],
])("hostile %s ends (%#)", (format, start, part) => {
  expect(read(format, `${start}${part.repeat(400_000 / part.length)}">`).embedded.length).toBeLessThan(2);
});
