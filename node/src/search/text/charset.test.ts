import * as fc from "fast-check";
import iconv from "iconv-lite";
import { expect, test } from "vitest";
import { declaredCharset, decodeText, shownCharset } from "./charset.ts";

const CZECH = "Příliš žluťoučký kůň úpěl ďábelské ódy";
const JAPANESE = "吾輩は猫である。名前はまだ無い。どこで生れたかとんと見当がつかぬ。";
const withMeta = (charset: string, text: string): Buffer =>
  iconv.encode(`<html><head><meta charset="${charset}"></head><body>${text}</body></html>`, charset);

const LONG = "word ".repeat(400);
const OTHER_META = '<meta charset="koi8-r">';

test.each([
  ["keywords", `<meta name="keywords" content="${LONG}">`],
  ["a script", `<script>/* ${LONG} */ popup.write('${OTHER_META}<body>')</script>`],
  ["a comment", `<!-- ${LONG} ${OTHER_META} </head> -->`],
])("a meta element counts after 2 kB of %s", (_name, before) => {
  const meta = '<meta http-equiv="Content-Type" content="text/html; charset=iso-8859-2">';
  const page = iconv.encode(`<html><head>${before}${meta}</head><body>Műszaki Főiskola`, "iso-8859-2");
  expect(shownCharset(page, "text/html")).toBe("iso-8859-2");
  expect(decodeText(page, "text/html", true).text).toContain("Műszaki Főiskola");
});

test.each(["binary", "HEX", "base-64"])("the declared charset %s is ignored", (name) => {
  expect(decodeText(Buffer.from(CZECH), `text/html; charset=${name}`, true).text).toBe(CZECH);
});

test("a meta element far down in the body does not count", () => {
  expect(shownCharset(Buffer.from(`<body>${LONG}${OTHER_META}${CZECH}`), "text/html")).toBe("utf-8");
});

test("the HTTP header takes precedence over the meta element", () => {
  const bytes = withMeta("windows-1250", CZECH);
  expect(decodeText(bytes, "text/html; charset=ISO-8859-2", true).charset).toBe("iso-8859-2");
  expect(decodeText(iconv.encode(CZECH, "iso-8859-2"), 'text/html; charset="ISO-8859-2"', true).text).toBe(CZECH);
});

test("the byte order mark takes precedence over the meta element", () => {
  const page = `<meta charset="windows-1250">${CZECH}`;
  const marked = Buffer.concat([Buffer.from([0xff, 0xfe]), iconv.encode(page, "utf-16le")]);
  const decoded = decodeText(marked, "text/html", true);
  expect(decoded).toEqual({ text: page, charset: "utf-16le" });
});

test("the meta element takes precedence over detection, but only in HTML", () => {
  const bytes = withMeta("windows-1250", CZECH);
  expect(decodeText(bytes, "text/html", true).text).toContain(CZECH);
  expect(decodeText(Buffer.from(`<meta charset="windows-1250">é`, "utf8"), "text/plain", false).charset).toBe("utf-8");
});

test.each(["utf-8", "shift_jis", "euc-jp"])("undeclared %s is detected", (charset) => {
  expect(decodeText(iconv.encode(JAPANESE.repeat(4), charset), undefined, false).text).toBe(JAPANESE.repeat(4));
});

test("UTF-8 is detected even if the size limit splits a character", () => {
  const bytes = Buffer.from(`${"a".repeat(16 * 1024 - 1)}é`, "utf8");
  expect(decodeText(bytes, undefined, false).charset).toBe("utf-8");
});

test.each([undefined, "text/html", "text/html; charset=", "text/html; charset=no-such-thing"])(
  "%j declares nothing",
  (contentType) => {
    expect(declaredCharset(contentType)).toBeUndefined();
  },
);

test("never throws, whatever the bytes and the header", async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 400 }), fc.string(), fc.boolean(), (bytes, charset, html) => {
      expect(typeof decodeText(bytes, `text/html; charset=${charset}`, html).text).toBe("string");
    }),
  );
});
