/**
 * The WACZ file of a site has what its pages need, and nothing of other sites or of hidden captures.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { glob, readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { PUBLIC_PLACES, revisitText, revisitUrl, startRevisitArchive } from "../../testkit/nodes/revisit-archive.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { exchangeRecords, gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const [OLD, NOW] = ["2019-03-01T10:00:00Z", "2024-05-01T10:00:00Z"];
const READ = `import sys, zipfile, gzip, json
file = zipfile.ZipFile(sys.argv[1])
read = lambda name: (gzip.decompress(file.read(name)) if name.endswith(".gz") else file.read(name)).decode("latin1")
print(json.dumps({name: read(name) for name in file.namelist()}))`;

const digestOf = (body: string) => `sha256:${createHash("sha256").update(body).digest("hex")}`;
const response = (uri: string, type: string, body: string, date = NOW) =>
  warcRecord({
    uri,
    date,
    block: httpResponse({ headers: { "Content-Type": type }, body }),
    fields: { "WARC-Payload-Digest": digestOf(body) },
  });
const page = (uri: string, body: string, date = NOW) => response(uri, "text/html", body, date);
const image = (uri: string, date = NOW) => response(uri, "image/png", `picture ${uri} ${date}`, date);
const redirect = (uri: string, to: string) =>
  warcRecord({ uri, date: NOW, block: httpResponse({ status: 302, headers: { Location: to }, body: "" }) });
const revisit = (uri: string, original: string, body: string) =>
  warcRecord({
    type: "revisit",
    uri,
    date: NOW,
    contentType: "application/http; msgtype=response",
    block: httpResponse({ body: "" }),
    fields: {
      "WARC-Payload-Digest": digestOf(body),
      "WARC-Refers-To-Target-URI": original,
      "WARC-Refers-To-Date": OLD,
    },
  });
const list = (url: string, loaded: readonly string[]) =>
  warcRecord({
    type: "resource",
    uri: `urn:pageinfo:${url}`,
    date: NOW,
    contentType: "application/json",
    block: JSON.stringify({ url, urls: Object.fromEntries(loaded.map((one) => [one, { status: 200 }])) }),
  });
const requested = (uri: string, headers: Record<string, string>, type = "image/png") =>
  exchangeRecords({ uri, date: NOW, headers: { "Content-Type": type }, body: `requested ${uri}` }, headers);
const posted = (uri: string, body: string) => [
  warcRecord({
    uri,
    date: NOW,
    block: httpResponse({ headers: { "Content-Type": "application/json" }, body: "[1]" }),
    fields: { "WARC-Record-ID": "<urn:x:post>" },
  }),
  warcRecord({
    type: "request",
    uri,
    date: NOW,
    block: `POST /api HTTP/1.1\r\nOrigin: https://club.example\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
    fields: { "WARC-Concurrent-To": "<urn:x:post>" },
  }),
];

/** Everything that must stay out has "secret" in its address or its content. */
const RECORDS = [
  page("https://secret.example/same", "<title>Twin</title>the same text", OLD),
  page("https://club.example/secret-withdrawn", "secret text", OLD),
  page("https://club.example/old", "<title>Old</title>", OLD),
  page(
    "https://club.example/",
    `<title>Club</title><link rel="stylesheet" href="//cdn.example/a.css?_=1714557600000"><img src="//cdn.example/moved">
    <video src="//cdn.example/film.m3u8"></video><iframe src="//maps.example/embed"></iframe>
    <img src="//cdn.example/withdrawn.png"><img src="//other.example/page"><img src="//cdn.example/shared.png">`,
  ),
  list("https://club.example/", ["https://cdn.example/listed.png", "https://other.example/page"]),
  ...requested("https://cdn.example/referred.png", { Referer: "https://club.example/" }),
  ...requested("https://cdn.example/shared.png", {
    Referer: "https://secret.example/",
    Cookie: "secret",
    "X-Sid": "secret",
    "HX-Target": "menu",
  }),
  ...requested("https://cdn.example/secret.png", { Referer: "https://secret.example/" }),
  ...requested("https://secret.example/linked", { Referer: "https://club.example/" }, "text/html"),
  ...posted("https://cdn.example/api", "id=7"),
  response("https://cdn.example/a.css", "text/css", "@import 'b.css';", OLD),
  response("https://cdn.example/b.css", "text/css", "p { background: url(bg.png) }"),
  image("https://cdn.example/bg.png"),
  response("https://cdn.example/bg.png", "image/png", "secret of another time", OLD),
  redirect("https://cdn.example/moved", "/target.png"),
  image("https://cdn.example/target.png"),
  response(
    "https://cdn.example/film.m3u8",
    "application/x-mpegurl",
    "#EXTM3U\n#EXT-X-TARGETDURATION:2\n#EXTINF:2,\n1.ts\n#EXT-X-ENDLIST\n",
  ),
  response("https://cdn.example/1.ts", "video/mp2t", "segment"),
  page("https://maps.example/embed", `<img src="tile.png">`),
  image("https://maps.example/tile.png"),
  image("https://cdn.example/listed.png"),
  response("https://cdn.example/withdrawn.png", "image/png", "secret picture"),
  page("https://other.example/page", "secret page"),
  page("https://secretclub.example/", "secret page with a similar name"),
  redirect("https://club.example/out", "https://other.example/page"),
  list("https://club.example/out", ["https://other.example/page", "https://cdn.example/secret.png"]),
  revisit("https://club.example/twin", "https://secret.example/same", "<title>Twin</title>the same text"),
  revisit("https://club.example/twin2", "https://secret.example/same", "<title>Twin</title>the same text"),
  revisit("https://club.example/hollow", "https://club.example/secret-withdrawn", "secret text"),
  revisit("https://club.example/old", "https://club.example/old", "<title>Old</title>"),
  page("https://youth.club.example/team/a", "<title>Team</title>"),
  page("https://youth.club.example/team2", "<title>Second team</title>"),
];

const kept = new AsyncDisposableStack();
let node: TestNode;
let archive: NodeArchive;
const run = (...args: string[]) => runCommandInProcess(...args, "--data", node.dataDir);
const download = (query: string, collection = "default", headers: Record<string, string> = {}) =>
  fetch(`${node.webUrl}/api/v1/collections/${collection}/wacz?${query}`, { headers });

beforeAll(async () => {
  const config = join(kept.use(await tempDir("site-wacz")).path, "config.json");
  const ruled = {
    name: "ruled",
    access: "Public",
    embargoSeconds: 86_400,
    exclude: ["https://cdn.example/hidden.png"],
  };
  await writeFile(
    config,
    JSON.stringify({ collections: [{ ...ruled, name: "default", embargoSeconds: 0, exclude: [] }, ruled] }),
  );
  node = kept.use(await startTestNode({ web: true, args: ["--config", config] }));
  archive = kept.use(new NodeArchive(node));
  await archive.upload(gzipEach(RECORDS));
  for (const url of ["https://club.example/secret-withdrawn", "https://cdn.example/withdrawn.png"])
    expect(await run("withdraw-page", url, "--collection", "default", "--reason", "test")).toMatchObject({
      exitCode: 0,
    });
});
afterAll(() => kept.disposeAsync());

const packageOf = async (...wanted: Parameters<typeof download>) => unpacked(await download(...wanted));

async function unpacked(answer: Response) {
  expect(answer.status).toBe(200);
  const bytes = Buffer.from(await answer.arrayBuffer());
  await using folder = await tempDir("site-wacz");
  await writeFile(join(folder.path, "a.wacz"), bytes);
  const { stdout } = await promisify(execFile)("python3", ["-c", READ, join(folder.path, "a.wacz")]);
  const files = JSON.parse(stdout) as Record<string, string>;
  const keys = files["indexes/index.cdx.gz"]?.match(/^\S+ \d{4}/gm);
  return { bytes, files, keys, description: JSON.parse(files["datapackage.json"] ?? "") as unknown };
}

test("a site comes with its resources and originals, and without other or hidden content", async () => {
  const { bytes, files, keys, description } = await packageOf("site=www.club.example&from=1+May+2024");
  expect(keys).toEqual([
    "example,cdn)/1.ts 2024",
    "example,cdn)/a.css 2019",
    "example,cdn)/api?__wb_method=post&id=7 2024",
    ...["b.css", "bg.png", "film.m3u8", "listed.png", "moved", "referred.png", "shared.png", "target.png"].map(
      (name) => `example,cdn)/${name} 2024`,
    ),
    "example,club)/ 2024",
    "example,club)/old 2019",
    ...["old", "out", "twin", "twin2"].map((name) => `example,club)/${name} 2024`),
    "example,maps)/embed 2024",
    "example,maps)/tile.png 2024",
  ]);
  expect(Object.values(files).join()).not.toContain("secret");
  expect(files["archive/site.warc.gz"]).toContain("HX-Target: menu");
  expect(files["pages/pages.jsonl"]).toContain('"title": "Twin"');
  expect(files["pages/pages.jsonl"]).not.toContain("maps.example");
  expect(description).toMatchObject({
    selection: { site: "club.example", from: "20240501000000" },
    complete: false,
    revisitsWithoutOriginal: { count: 1, first: [{ url: "https://club.example/hollow" }] },
  });

  await run("collection", "add", "copy");
  await archive.uploadWacz(bytes, "copy");
  for (const name of ["twin", "twin2"])
    expect((await archive.get(`/copy/2024id_/https://club.example/${name}`)).text).toBe(
      "<title>Twin</title>the same text",
    );
  expect(await archive.cdx("https://cdn.example/api?__wb_method=post&id=7", "copy")).toHaveLength(1);
});

test.each([
  ["site=youth.club.example/team/", ["example,club,youth)/team/a 2024"]],
  ["site=youth.club.example/team/&from=&to=", ["example,club,youth)/team/a 2024"]],
  ["site=*.youth.club.example", ["example,club,youth)/team/a 2024", "example,club,youth)/team2 2024"]],
  ["site=club.example&to=2019", ["example,club)/old 2019"]],
  [
    "to=2019",
    [
      "example,cdn)/a.css 2019",
      "example,cdn)/b.css 2024",
      "example,cdn)/bg.png 2019",
      "example,club)/old 2019",
      "example,secret)/same 2019",
    ],
  ],
])("%s selects its captures", async (query, expected) => {
  expect(await packageOf(query)).toMatchObject({ keys: expected, description: { complete: true } });
});

test.each([
  ["site=", 400],
  ["site=a+b", 400],
  ["site=club.example&from=yesterday", 400],
  ["from=2024&to=2019", 400],
  ["site=unknown.example", 404],
  ["site=club.example/secret-withdrawn", 404],
])("%s is refused", async (query, status) => {
  expect((await download(query)).status).toBe(status);
});

test("the site's page offers the file", async () => {
  await expect
    .poll(async () => (await fetch(`${node.webUrl}/_site?collection=default&host=club.example`)).text(), {
      timeout: 30_000,
    })
    .toContain('action="/api/v1/collections/default/wacz"');
});

test("a refused command leaves no file", async () => {
  await using folder = await tempDir("site-wacz");
  const result = await run("export-wacz", "--site", "unknown.example", "--output", join(folder.path, "a.wacz"));
  expect(result.stderr).toContain("shows no capture of this site");
  expect(result.exitCode).not.toBe(0);
  expect(await readdir(folder.path)).toEqual([]);
});

test("the command keeps an incomplete package, and fails with the reason", async () => {
  await using folder = await tempDir("site-wacz");
  const save = (site: string) => run("export-wacz", "--site", site, "--output", join(folder.path, site));
  expect(await save("youth.club.example")).toMatchObject({
    exitCode: 0,
    stdout: `${join(folder.path, "youth.club.example")} is saved, and it is complete.\n`,
    stderr: "",
  });
  expect(await save("club.example")).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining("Revisits that have no content") as unknown,
  });
  expect((await readdir(folder.path)).sort()).toEqual(["club.example", "youth.club.example"]);
});

test("a redirect leads to no record of a crawler, and the type of a page hides no image or script", async () => {
  await run("collection", "add", "odd");
  const text = "urn:text:https://other.example/";
  const records = [
    page(
      "https://club.example/",
      `<img src="/a"><img src="//count.example/gif"><script src="//count.example/js"></script>`,
    ),
    redirect("https://club.example/a", text),
    warcRecord({ type: "resource", uri: text, date: NOW, contentType: "text/plain", block: "secret" }),
    page("https://count.example/gif", "GIF89a"),
    page("https://count.example/js", "document.write(7)"),
  ];
  await archive.upload(gzipEach(records), "odd");
  const { keys } = await packageOf("site=club.example", "odd");
  expect(keys).toEqual(["club)/", "club)/a", "count)/gif", "count)/js"].map((key) => `example,${key} 2024`));
});

test("a lost file, and a list of resources that is too long, make the package incomplete", async () => {
  await run("collection", "add", "lost");
  const url = "https://club.example/";
  const long = list(url, [`https://cdn.example/${"a".repeat(8 * 1024 ** 2)}`]);
  await archive.upload(gzipEach([page(url, `<img src="//cdn.example/lost.png">`), long]), "lost");
  const file = gzipEach([image("https://cdn.example/lost.png")]);
  await archive.upload(file, "lost");
  const hash = createHash("sha256").update(file).digest("hex");
  for await (const path of glob(join(node.dataDir, "**", `*${hash}*`))) await rm(path);
  expect(await packageOf("site=club.example", "lost")).toMatchObject({
    keys: ["example,club)/ 2024"],
    description: { complete: false, unreadableCaptures: 1, partlyReadCaptures: 1 },
  });
});

test.each(["withdraw-page", "erase-page"])("%s aborts a running download", async (command) => {
  await run("collection", "add", command);
  const film = (at: number) =>
    warcRecord({
      uri: `https://large.example/${at}`,
      block: httpResponse({ headers: { "Content-Type": "video/mp4" }, body: randomBytes(8 * 1024 ** 2) }),
    });
  await archive.upload(Buffer.concat([0, 1, 2, 3].map(film)), command);
  const answer = await download("site=large.example", command);
  expect(answer.status).toBe(200);
  await run(command, "https://large.example/3", "--collection", command, "--reason", "test");
  await expect(answer.arrayBuffer()).rejects.toThrow("terminated");
});

test("excluded and embargoed captures stay out, and such a collection needs the token", async () => {
  const today = new Date().toISOString().replace(/\.\d+/, "");
  const records = [
    page("https://club.example/", `<img src="//cdn.example/hidden.png"><img src="//cdn.example/new.png">`),
    page("https://club.example/news", "news", today),
    image("https://cdn.example/hidden.png"),
    image("https://cdn.example/new.png", today),
  ];
  await archive.upload(gzipEach(records), "ruled");
  expect((await download("site=club.example", "ruled")).status).toBe(401);
  const headers = { authorization: `Bearer ${node.token}` };
  const { keys } = await packageOf("site=club.example", "ruled", headers);
  expect(keys).toEqual(["example,club)/ 2024"]);
});

test("originals come from files of any format, and from the collections that the caller may read", async () => {
  await using open = new AsyncDisposableStack();
  const { webUrl } = await startRevisitArchive(open);
  const { files, description } = await unpacked(await fetch(`${webUrl}/api/v1/collections/default/wacz?from=202606`));
  for (const place of PUBLIC_PLACES) expect(files["archive/site.warc.gz"]).toContain(revisitText(place));
  const lacking = ["excluded", "nowhere", "private"] as const;
  for (const place of lacking) expect(files["archive/site.warc.gz"]).not.toContain(revisitText(place));
  const first = lacking.map((place) => ({ url: revisitUrl(place) }));
  expect(description).toMatchObject({ revisitsWithoutOriginal: { first } });
});
