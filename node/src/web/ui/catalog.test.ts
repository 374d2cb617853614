import { expect, test } from "vitest";
import { packCatalog, readCatalog } from "../../contract/settings/translations.ts";
import { CHECK_REMEDIES, CHECK_SIDES, CHECK_STEPS } from "../../model/peers/peer-check.ts";
import { OMISSIONS } from "../../model/search/text-omissions.ts";
import { languageOf } from "../requests/language.ts";
import { shownAppearance } from "./appearance.ts";
import { catalog } from "./catalog.ts";
import { FORMATS } from "./formats.ts";
import { LANGUAGE_ATTRIBUTES, tagOf } from "./language.ts";
import { readBuiltIn } from "./texts/built-in.ts";
import { messageProblem } from "./texts/message-problem.ts";
import { declarationOf, messageKeys } from "./texts/messages.ts";
import { translationOf } from "./texts/translation.ts";

const added = (language: string, messages: object) =>
  translationOf({ language, catalog: JSON.stringify(messages) }).added.language;

test.each(["en", "de"] as const)("the catalog %s has each key once, and only declared placeholders", (tag) => {
  const text = readBuiltIn(tag);
  expect(text.match(/(?<=^\s+")\w+\.[^"]+(?=":)/gm)?.toSorted()).toEqual(messageKeys().toSorted());
  const problems = [...readCatalog(text)].map(([key, message]) => [key, messageProblem(message, declarationOf(key))]);
  expect(problems.filter(([, problem]) => problem !== undefined)).toEqual([]);
});

test("only a text of the kind html takes markup", () => {
  const plain = messageKeys().filter((key) => declarationOf(key)["x-kind"] !== "html");
  expect(
    plain.filter((key) => /"type":"(html|link|download)"|x-links/.test(JSON.stringify(declarationOf(key)))),
  ).toEqual([]);
});

test("pages and the API have the same English reasons", () => {
  expect(catalog("omissions").en.reasons).toEqual(OMISSIONS);
  expect(catalog("peerCheck").en).toMatchObject({ steps: CHECK_STEPS, sides: CHECK_SIDES, remedies: CHECK_REMEDIES });
});

test("a translation has the plurals of its language, and a missing or broken one those of English", () => {
  const files = (tag: string, message: string) =>
    [0, 2, 3].map(catalog("copies")[added(tag, { "copies.files": message })].files);
  expect(files("cy", "{count, plural, zero {dim} two {dwy} few {tair} other {#}}")).toEqual(["dim", "dwy", "tair"]);
  for (const message of ["", "{count"]) expect(files("fr", message)).toEqual(["0 files", "2 files", "3 files"]);
  expect(files("de-CH", "")[1]).toBe("2 Dateien");
});

test("two archives have their own texts for one language, and those are escaped", () => {
  const languages = ['<api>"a" & <br/></api>', "b"].map((text) => added("fr", { "layout.about": text }));
  expect(languages.map((language) => catalog("layout")[language].about("/?a&b").text)).toEqual([
    '<a href="/?a&amp;b">&quot;a&quot; &amp; &lt;br/&gt;</a>',
    "b",
  ]);
});

test("months and years are Gregorian in every language", () => {
  expect(FORMATS[added("fa", {})].month(1)).toBe("ژانویه");
  expect(FORMATS[added("th", {})].day("20140125")).toContain("2014");
});

test("Arabic runs from right to left", () => {
  expect(LANGUAGE_ATTRIBUTES[added("ar", {})].text).toBe('lang="ar" dir="rtl"');
});

test.each([
  ["copies.files", "{nombre}", "{nombre} is unknown; this text has {count}"],
  ["copies.files", "{constructor}", "is unknown"],
  ["copies.files", "{count, plural, one {#}}", "missing other clause"],
  ["copies.files", "{count, plural, =0 {aucun} un {#} other {#}}", '"un" is not a plural form'],
  ["copies.files", "d'{ count }", "apostrophe"],
  ["copies.files", "{count, date}", "cannot be used as a date"],
  ["copies.files", "{count, number, currency}", "only the styles"],
  ["copies.files", "<b>{count}</b>", "<b> is unknown"],
  ["errorPages.notArchived.host", "Pages d'{host}", "apostrophe"],
  ["errorPages.notArchived.host", "{host, plural, other {#}}", "cannot be used as a plural"],
  ["layout.about", "<script>a</script>", "<script> is unknown"],
  ["layout.about", '<api href="/a">a</api>', "invalid tag"],
  ["layout.about", "{api}", "<api> cannot be used as a text"],
  ["layout.search", "a\0", "control characters"],
  ["toolbar.heldBy", "{archive, select, other {a}}", "only {archive}"],
])("%s cannot be %j", (key, message, cause) => {
  expect(messageProblem(message, declarationOf(key))).toContain(cause);
});

test.each([
  ["a missing comma", '{\n"a": "b"\n"c": "d"}', "line 3"],
  ["nested keys", '{"layout": {}}', "layout: write a text"],
  ["another format", 'msgid ""', "ARB"],
  ["Latin-1", packCatalog(Buffer.from('{"a": "é"}', "latin1")), "UTF-8"],
  ["too many bytes", packCatalog(" ".repeat(2e6)), "larger than"],
])("a catalog with %s names the cause", (_what, content, cause) => {
  expect(() => readCatalog(content)).toThrow(cause);
});

test.each([
  ["pt-br", "pt-BR"],
  ["pt-PT", "pt"],
  ["fr", "fr-CA"],
  ["de, en", "cy"],
])("among the archive's languages, %s selects %s", (header, tag) => {
  const languages = ["cy", "pt-BR", "pt", "fr-CA"];
  const appearance = shownAppearance(
    [{ languages }],
    languages.map((language) => ({ language })),
  );
  expect(tagOf(languageOf({ headers: { "accept-language": header }, appearance }))).toBe(tag);
});
