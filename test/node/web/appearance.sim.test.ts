/** The archive's name, logo, colour and links from each of their owners, and what search engines are told. */
import { createHash } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { type NodeClient, nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { pngImage } from "../../testkit/samples/png-image.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const FORM = "/_appearance";
const FILE = sampleFile({ name: "news", pages: 1 });
const PAGE = FILE.urls[0] ?? "";
const NO_INDEX = "noindex, nofollow";
const HTML = { accept: "text/html" };
const COLLECTIONS = [
  { name: "news", access: "Public", aliases: ["/old"] },
  { name: "hidden", access: "Private" },
];
const cleanUp = new AsyncDisposableStack();
let folder: string;
let node: TestNode;
let person: LoggedIn;
let web: NodeClient;
let replay: NodeClient;

const configure = (members: object) =>
  writeFile(join(folder, "config.json"), JSON.stringify({ collections: COLLECTIONS, ...members }));
const home = async (headers = {}) => (await web.call("/", { headers: { ...HTML, ...headers } })).text;
const homeShows = (text: string) =>
  waitUntil(`the home page to show ${text}`, async () => (await home()).includes(text), { deadlineMs: 60_000 });
const command = (...args: string[]) => runCommandInProcess("appearance", ...args, "--data", node.dataDir);
const save = (fields: Record<string, string | Blob>) => person.send(FORM, FORM, fields);
const blobOf = (bytes: Buffer | string) => new Blob([Buffer.from(bytes)], { type: "image/png" });
const tagOf = async (path: string, client = web, headers = {}) =>
  (await client.call(path, { headers: { ...HTML, ...headers } })).headers["x-robots-tag"];

beforeAll(async () => {
  folder = cleanUp.use(await tempDir("appearance")).path;
  await configure({});
  node = cleanUp.use(await startTestNode({ args: ["--config", join(folder, "config.json")], replay: true }));
  person = await logIn(node);
  web = cleanUp.use(nodeClient(node.webUrl ?? ""));
  replay = cleanUp.use(nodeClient(node.replayUrl ?? ""));
  await cleanUp.use(new NodeArchive(node)).upload(FILE.bytes, "news");
});
afterAll(() => cleanUp.disposeAsync());

test("by default search engines may index descriptions and nothing else", async () => {
  const { text } = await web.call("/robots.txt");
  expect(text).toMatch(/^User-agent: \*\n(Allow: .*[$?]\n)+Disallow: \/\n$/);
  expect(text.split("\n")).toEqual(expect.arrayContaining(["Allow: /$", "Allow: /news/$"]));
  expect(text).not.toContain("hidden");
  for (const path of ["/", "/news/"]) expect(await tagOf(path), path).toBeUndefined();
  const archived = ["news/2030", "news/2030id_", "news/2030mp_", "news/*", "web/2030", "old/2030", "news/timegate"];
  const others = ["/search?q=news", `/news/cdx?url=${PAGE}`, `/news/timemap/link/${PAGE}`, "/_cite", "/_compare"];
  for (const path of [...archived.map((start) => `/${start}/${PAGE}`), ...others, "/_thumbnails/a"]) {
    expect(await tagOf(path), path).toBe(NO_INDEX);
  }
  expect(await tagOf(`/news/2030id_/${PAGE}`, replay)).toBe(NO_INDEX);
  expect((await replay.call("/robots.txt")).text).not.toContain("news");
});

test("the hosts of archived sites exclude robots, and browsers still get the site's own file", async () => {
  const label = /data-site="([^"]+)"/.exec((await person.get(`/news/2030/${PAGE}`)).text)?.[1];
  const host = `${label}.localhost:${new URL(node.webUrl ?? "").port}`;
  expect((await web.call("/robots.txt", { headers: { host } })).text).toBe("User-agent: *\nDisallow: /\n");
  const opened = await web.call("/robots.txt", { headers: { host, "sec-fetch-dest": "document" } });
  expect(opened.headers).toMatchObject({ "content-type": "text/html; charset=utf-8", "x-robots-tag": NO_INDEX });
});

test("the setting opens archived pages to search engines, or closes everything", async () => {
  await save({ searchEngines: "All" });
  expect((await web.call("/robots.txt")).text).toContain("Allow: /news/2\n");
  expect([await tagOf(`/news/2030mp_/${PAGE}`), await tagOf("/search?q=news")]).toEqual([undefined, NO_INDEX]);
  await save({ searchEngines: "None" });
  expect([(await web.call("/robots.txt")).text, await tagOf("/")]).toEqual(["User-agent: *\nDisallow: /\n", NO_INDEX]);
  await save({ searchEngines: "Descriptions" });
});

test("what an administrator saves is on every page, as text, with colours that the policy allows", async () => {
  const name = "Town <b>$&</b> <!--slot:links-->";
  const fields = { name, germanName: "Stadtarchiv", accentColor: "#8a1538", contactUrl: "mailto:a@example.org" };
  expect(await save(fields)).toBe(303);
  const { text, headers } = await web.call("/no/such/page", { headers: HTML });
  expect(text).toContain("– Town &lt;b&gt;$&amp;&lt;/b&gt; &lt;!--slot:links--&gt;</title>");
  expect(text).toContain('<a href="mailto:a@example.org">Contact</a>');
  expect(text).toMatch(/rel="icon" href="data:[^"]*%238a1538/);
  const colors = /<style>(:root\{--brand:#8a1538[^<]*)/.exec(text)?.[1] ?? "";
  expect(headers["content-security-policy"]).toContain(createHash("sha256").update(colors).digest("base64"));
  expect(await home({ "accept-language": "de" })).toContain("<title>Stadtarchiv</title>");
  const time = /\d{14}/.exec((await web.call(`/news/cdx?url=${PAGE}`)).text)?.[0];
  const cited = await web.call(`/_cite?collection=news&time=${time}&url=${PAGE}&format=ris`);
  expect(cited.text).toContain(`DB  - ${name}\r\n`);
  expect((await web.call(FORM, { method: "POST" })).status).toBe(401);
});

test.each<[string, Record<string, string | Blob>]>([
  ["a script as a link", { privacyUrl: "javascript:alert(1)" }],
  ["a style as a colour", { accentColor: "#000000}</style>" }],
  ["two lines as a name", { germanName: "one\ntwo" }],
  ["SVG", { logo: blobOf("<svg xmlns='http://www.w3.org/2000/svg'><script>alert(1)</script></svg>") }],
  ["too many pixels", { logo: blobOf(pngImage(5_000, 1)) }],
  ["too many bytes", { logo: blobOf(Buffer.concat([pngImage(8, 8), Buffer.alloc(120_000)])) }],
])("the form refuses %s, and saves nothing else", async (_what, fields) => {
  expect(await save({ name: "Refused", ...fields })).toBe(400);
  expect(await home()).not.toContain("Refused");
});

test("a logo is served so that nothing in it runs, and is the icon if it is square", async () => {
  await save({ logo: blobOf(Buffer.concat([pngImage(64, 64), Buffer.alloc(119_000)])) });
  const path = /rel="icon" href="(\/_logo[^"]+)"/.exec(await home())?.[1] ?? "";
  const { headers } = await web.call(path);
  expect(headers).toMatchObject({ "content-type": "image/png", "x-content-type-options": "nosniff" });
  expect(headers["content-security-policy"]).toContain("sandbox");
  await writeFile(join(folder, "wide.png"), pngImage(200, 40));
  expect((await command("set", "--logo", join(folder, "wide.png"))).stdout).toBe("changed logo\n");
  await save({ logo: blobOf("") });
  expect(await home()).toMatch(/rel="icon" href="data:.*<img class="logo" src="\/_logo/s);
  await save({ removeLogo: "on" });
  expect((await web.call(path)).status).toBe(404);
});

const FRENCH = { "accept-language": "fr-CA" };
const translation = (...args: string[]) => runCommandInProcess("translation", ...args, "--data", node.dataDir);

test("a partial translation is added, named, replaced and removed", async () => {
  const file = join(folder, "fr.arb");
  const { stdout: template } = await translation("export", "fr", "--readers");
  await writeFile(
    file,
    `\ufeff${template.replace('"layout.search": "Search"', '"layout.search": "Chercher", "old": "a"')}`,
  );
  const { stdout, stderr } = await translation("set", "fr", "--catalog", file);
  expect(stdout + stderr).toMatch(/^saved fr: 1 of .*no effect: old/s);
  expect(await home(FRENCH)).toMatch(/<html lang="fr" .*Skip to content.*<button>Chercher/s);
  expect(await home()).toContain('href="/language?to=fr" lang="fr" rel="nofollow">Français');
  expect([await save({ "name.fr": "Archives" }), await save({ "name.fr": "a\nb" })]).toEqual([303, 400]);
  expect(await home({ cookie: "archive-language=fr" })).toMatch(/<title>Archives<.*Chercher/s);

  await writeFile(file, '{"layout.search": "{mot}"}');
  expect((await translation("set", "fr", "--catalog", file)).stderr).toContain("layout.search: {mot} is unknown");
  const upload = (text: string) => person.send(FORM, "/_languages", { language: "fr", catalog: new Blob([text]) });
  for (const text of ["", "{", '{"old": "a"}', '{"@@locale": "cy"}']) expect(await upload(text), text).toBe(400);
  expect((await person.get("/_languages/catalog?tag=fr")).text).toContain("Chercher");

  const archived = () => replay.call(`/news/2030if_/${PAGE}`);
  const before = await archived();
  expect(await upload('{"toolbar.hide": "Masquer"}')).toBe(303);
  const after = await archived();
  expect([after.text.includes("Masquer"), after.headers["etag"] === before.headers["etag"]]).toEqual([true, false]);
  expect(await home(FRENCH)).toMatch(/<title>Archives<.*<button>Search/s);
  await save({ languages: "fr,en,de" });
  await translation("remove", "fr");
  expect((await command("show")).stdout).toMatch(/^languages +user +en,de$/m);
  expect(await home({ cookie: "archive-language=fr" })).toContain('<html lang="en"');
});

test("the archive chooses its languages, and the form asks only for those", async () => {
  expect((await command("set", "--languages", "cy,en")).stderr).toContain('add a translation for "cy" first');
  await save({ languages: "en" });
  expect(await home({ "accept-language": "de" })).not.toMatch(/lang="de"|class="languages"/);
  expect((await person.get(FORM)).text).not.toContain("germanName");
  await save({ languages: "de, en" });
  expect(await home(FRENCH)).toContain("<title>Stadtarchiv</title>");
  expect((await person.get(FORM)).text).toContain("germanName");
  await save({ languages: "" });
});

test("a language code as Weblate writes it is refused with the right spelling, under which its file works", async () => {
  const [file, catalog] = [join(folder, "pt_BR.arb"), '{"@@locale": "pt_BR", "layout.search": "Pesquisar"}'];
  await writeFile(file, catalog);
  const advice = "such as fr, pt-BR or zh-Hant";
  for (const args of [
    ["set", "pt_BR", "--catalog", file],
    ["export", "zh_Hant"],
    ["remove", "pt-br"],
  ])
    expect((await translation(...args)).stderr).toContain(advice);
  expect((await person.get("/_languages/catalog?tag=pt_BR")).text).toContain(advice);
  await translation("set", "pt-BR", "--catalog", file);
  expect(await home({ "accept-language": "pt-BR" })).toContain("Pesquisar");
  await translation("remove", "pt-BR");
});

test("a catalog of the configuration applies without its mistakes, which the status names", async () => {
  await writeFile(join(folder, "cy.arb"), '{"layout.search": "Chwilio", "layout.skip": "{"}');
  const translations = ["cy", "ga"].map((language) => ({ language, catalogFile: `${language}.arb` }));
  await configure({ translations, appearance: { languages: ["cy", "gd"] } });
  await homeShows("Chwilio");
  const { text } = await person.get("/state");
  for (const part of ["Skip to content", "layout.skip: invalid ICU", "ga.arb cannot be read", "Language gd"])
    expect(text).toContain(part);
  expect((await translation("remove", "cy")).stderr).toContain("configuration");
  await configure({});
  await homeShows('<html lang="en"');
});

test("a field of the file applies without a restart, is read-only elsewhere, and survives a mistake", async () => {
  await configure({ appearance: { name: "From the file", termsURL: "https://library.example/terms" } });
  await homeShows("https://library.example/terms");
  expect((await person.get(FORM)).text).toMatch(/id="name"[^>]* disabled.*<code>appearance\.name</s);
  expect(await save({ name: "Other" })).toBe(400);
  expect((await command("set", "--name", "Other")).stderr).toContain("only in the configuration file");
  expect((await command("set", "--contact-url", "")).stdout).toBe("changed contactUrl\n");
  expect((await command("show")).stdout).toMatch(/^name +file +From the file$/m);

  await configure({ appearance: { name: "Renamed", termsUrl: "terms", searchEngines: "nobody" } });
  await homeShows("Renamed");
  expect([await home(), await tagOf("/")]).toEqual([expect.stringContaining("library.example/terms"), NO_INDEX]);
  await configure({});
  await homeShows("Town &lt;b&gt;");
});

test("under a path prefix the rules and the logo have it", async () => {
  const appearance = { name: "Prefixed", logo: pngImage(8, 8).toString("base64") };
  await configure({ publicUrl: `${node.webUrl}/wayback`, appearance });
  await homeShows('src="/wayback/_logo');
  expect((await web.call("/wayback/robots.txt")).text).toMatch(
    /Allow: \/wayback\/news\/\$\n.*Disallow: \/wayback\/\n$/s,
  );
  expect([await tagOf("/wayback/"), await tagOf(`/wayback/news/2030id_/${PAGE}`)]).toEqual([undefined, NO_INDEX]);
  await homeShows('src="/wayback/_thumbnails/news/');
  const thumbnail = /\/wayback\/_thumbnails[^"]+/.exec(await home())?.[0] ?? "";
  expect((await web.call(thumbnail)).headers["content-type"]).toMatch(/^image\//);
});
