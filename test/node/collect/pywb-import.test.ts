/** What `archive-node import pywb` writes for installations that are unusual or broken. `test/interop` compares with pywb. */

import { existsSync } from "node:fs";
import { mkdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { readConfigFile } from "../../../node/src/platform/config/config-file.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { writeFiles } from "../../testkit/servers/pywb-installation.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

type Files = Readonly<Record<string, string | Uint8Array>>;

const indexLine = (name: string) =>
  `org,example)/ 20140101000000 {"url": "http://example.org/", "filename": "${name}"}\n`;
const containing = (text: string): unknown => expect.stringContaining(text);
const rule = (key: string, access: string) => `${key} - {"access": "${access}"}\n`;
const collectionIn = (folder: string): Files => ({
  [`${folder}/archive/a.warc.gz`]: "a file without records",
  [`${folder}/indexes/index.cdxj`]: indexLine("a.warc.gz"),
});
const NEWS = collectionIn("collections/news");
const DECLARED = "collections:\n  own:\n    index_paths: own/indexes\n    archive_paths: own/archive/\n";
const CLOSED = { access: "Private", visibilityRules: ["exclude *"] };

async function installation(files: Files) {
  const work = await tempDir("pywb-import");
  onTestFinished(() => work.remove());
  const [folder, file] = [join(work.path, "pywb"), join(work.path, "archive.yaml")];
  await writeFiles(folder, files);
  const run = (...options: readonly string[]) => runCommandInProcess("import", "pywb", folder, ...options);
  const imported = async (...options: readonly string[]) => {
    const opened = existsSync(file) || options.includes("--access") ? [] : ["--access", "Public"];
    const result = await run("--config", file, ...opened, ...options);
    const { config, invalidEntry, unknown } = await readConfigFile(file, "/data");
    expect({ invalidEntry, unknown }).toEqual({ invalidEntry: undefined, unknown: [] });
    return { ...result, collections: config?.collections ?? [], sources: config?.sources ?? [] };
  };
  return { folder, file, run, imported };
}

test.each<[string, Files]>([
  ["the access rules cannot be read: ENOENT", { "config.yaml": `${DECLARED}    acl_paths: gone.aclj\n` }],
  ["write a path or a list", { "config.yaml": `${DECLARED}    acl_paths: { a: b }\n` }],
  ["embargo: write before or after", { "config.yaml": `${DECLARED}    embargo: { before: 2020-12-26 }\n` }],
  ["embargo: write before or after", { "config.yaml": `${DECLARED}    embargo: { newer: { year: 1 } }\n` }],
  [
    "begins with a space",
    { "config.yaml": `${DECLARED}    acl_paths: a.aclj\n`, "a.aclj": ` ${rule("org,", "block")}` },
  ],
  [
    "at most 1000 rules",
    {
      "config.yaml": `${DECLARED}    acl_paths: a.aclj\n`,
      "a.aclj": Array.from({ length: 1_001 }, (_, at) => rule(`org,site${9_999 - at})/`, "block")).join(""),
    },
  ],
  [
    "different access rules",
    {
      "config.yaml": `collections:\n  own:\n    sequence:\n      - { index: own/indexes, archive_paths: own/archive/ }\n      - { index: own/indexes, archive_paths: own/archive/, embargo: { before: '2020' } }\n`,
    },
  ],
  [
    "move them into its steps",
    {
      "config.yaml": `default_access: block\ncollections:\n  own:\n    default_access: allow\n    sequence:\n      - { index: own/indexes, archive_paths: own/archive/, acl_paths: a.aclj }\n`,
      "a.aclj": rule("org,", "allow"),
    },
  ],
  ["the access rules cannot be read: ENOENT", { ...NEWS, "config.yaml": "acl_paths: /not-mounted/{coll}/acl\n" }],
  ["the access rules cannot be read: ENOENT", { ...NEWS, "config.yaml": "acl_paths: ../../../rules\n" }],
  ["a.aclj:1: screenshots and texts", { ...NEWS, "collections/news/acl/a.aclj": rule("urn:view:", "block") }],
])("a collection shows nothing when its restrictions are unknown: %s", async (cause, files) => {
  const { imported } = await installation({ ...collectionIn("own"), ...files });
  expect(await imported()).toMatchObject({
    exitCode: 1,
    stdout: containing(cause),
    collections: [CLOSED],
  });
});

test.each<[string, Files, object]>([
  [
    "an empty default_access",
    { "config.yaml": `${DECLARED}    acl_paths: a.aclj\n    default_access:\n`, "a.aclj": rule("org,", "allow") },
    { visibilityRules: ["exclude *", "allow org,"] },
  ],
  [
    "an exception from the embargo without rules",
    { "config.yaml": `${DECLARED}    default_access: allow_ignore_embargo\n    embargo: { after: '2014' }\n` },
    { visibilityRules: ["exclude * from=2015-01-01"] },
  ],
  [
    "a file in place of the folder of rules",
    { ...NEWS, "config.yaml": "default_access: block\nacl_paths: ../../a.aclj\n", "a.aclj": rule("org,", "allow") },
    { visibilityRules: ["exclude *"] },
  ],
  [
    "a rule behind that of a user, with a key without a comma",
    {
      "config.yaml": `${DECLARED}    acl_paths: a.aclj\n    default_access: block\n`,
      "a.aclj": `dns: - {"access": "block", "user": "a"}\n${rule("dns:", "allow")}`,
    },
    { visibilityRules: ["exclude *"] },
  ],
])("what pywb does not open stays hidden: %s", async (_case, files, expected) => {
  const { imported } = await installation({ ...collectionIn("own"), ...files });
  expect((await imported()).collections).toMatchObject([expected]);
});

test("a collection needs no rules in a folder that has those of others", async () => {
  const files = { ...NEWS, "config.yaml": "acl_paths: ../../rules/{coll}\n", "rules/other/a.aclj": "" };
  expect(await (await installation(files)).imported()).toMatchObject({ collections: [{ access: "Public" }] });
});

test.each<[string, Files]>([
  ["archive/dark/a.warc.gz", { "collections/news/archive/dark/a.warc.gz": "another" }],
  ["old/a.warc.gz", { "collections/news/old/a.warc.gz": "another", "config.yaml": "archive_paths: [archive, old]\n" }],
  [
    "archive/b.warc.gz",
    {
      "collections/news/archive/b.warc.gz": "b",
      "collections/news/indexes/old.cdxj.gz": gzipSync(indexLine("b.warc.gz")),
    },
  ],
])("a file that only seems to be indexed stays private: %s", async (name, files) => {
  const { imported } = await installation({ ...NEWS, ...files });
  expect(await imported()).toMatchObject({ stdout: containing(name), collections: [{ access: "Private" }] });
});

test("--all-files does not publish the files of another collection", async () => {
  const { imported } = await installation({
    ...collectionIn("own"),
    "own/archive/b.warc.gz": "b",
    "dark.cdxj": indexLine("b.warc.gz"),
    "config.yaml": `${DECLARED}  dark: { index: dark.cdxj, archive_paths: own/archive/, embargo: { after: '1990' } }\n`,
  });
  expect(await imported("--all-files", "--collection", "own")).toMatchObject({
    exitCode: 1,
    stdout: containing("b.warc.gz: in no local index of this collection"),
    collections: [{ access: "Private" }],
  });
});

test("the plan says that it has found no settings", async () => {
  expect((await (await installation(NEWS)).run()).stdout).toContain("config.yaml: does not exist");
});

test("a folder of rules that is a dangling link closes the collection, and only --access opens it again", async () => {
  const { folder, imported } = await installation(NEWS);
  await symlink(join(folder, "not-mounted"), join(folder, "collections/news/acl"));
  expect((await imported()).collections).toMatchObject([CLOSED]);
  await rm(join(folder, "collections/news/acl"));
  expect(await imported()).toMatchObject({ exitCode: 0, collections: [{ access: "Private" }] });
  const [opened] = (await imported("--access", "public")).collections;
  expect([opened?.access, opened?.visibilityRules]).toEqual(["Public", undefined]);
});

test("rules that change nothing do not count towards the limit", async () => {
  const redundant = Array.from({ length: 2_000 }, (_, at) => rule(`org,site)/${9_999 - at}`, "block"));
  const { imported } = await installation({
    ...NEWS,
    "collections/news/acl/a.aclj": redundant.join("") + rule("org,site)/", "block"),
  });
  expect((await imported()).collections).toMatchObject([{ access: "Public", visibilityRules: ["exclude org,site)/"] }]);
});

test("rules in UTF-16, which pywb cannot read, only hide", async () => {
  const text = Buffer.from(`\ufeff${rule("org,a)/open", "allow")}${rule("org,a)/", "block")}`, "utf16le");
  const { imported } = await installation({ ...NEWS, "collections/news/acl/a.aclj": text });
  expect(await imported()).toMatchObject({
    stdout: containing("UTF-16"),
    collections: [{ visibilityRules: ["exclude org,a)/"] }],
  });
});

test("files that pywb has not indexed stay private, also behind a link", async () => {
  const { folder, imported } = await installation({ ...NEWS, "dark/b.warc.gz": "b" });
  await symlink(join(folder, "dark"), join(folder, "collections/news/archive/more"));
  expect(await imported()).toMatchObject({
    exitCode: 1,
    stdout: containing("more/b.warc.gz"),
    collections: [{ access: "Private" }],
  });
  expect(await imported("--all-files", "--access", "Public")).toMatchObject({
    exitCode: 0,
    collections: [{ access: "Public" }],
  });
  await writeFiles(folder, {
    "collections/news/indexes/all.idx": "org,a)/ 2014\tpart\t0\t70\t1\n",
    "collections/news/indexes/all.loc": "part\tpart.cdx.gz\n",
    "collections/news/indexes/part.cdx.gz": gzipSync("org,a)/ 2014 http://a.org/ - 200 - - - 1 0 more/b.warc.gz\n"),
  });
  expect(await imported()).toMatchObject({ exitCode: 0, collections: [{ access: "Public" }] });
});

test("a collection keeps its name when pywb gets another that could have it", async () => {
  const { folder, imported } = await installation({
    ...collectionIn("collections/News"),
    ...collectionIn("collections/api"),
  });
  expect((await imported()).collections).toMatchObject([
    { name: "news", aliases: ["/News"] },
    { name: containing("api-") },
  ]);
  await writeFiles(folder, NEWS);
  const { sources } = await imported();
  expect(sources.filter(({ collection }) => collection === "news")).toMatchObject([
    { from: { folder: join(folder, "collections/News/archive") } },
  ]);
  expect(new Set(sources.map(({ collection }) => collection)).size).toBe(3);
});

test("a further import keeps the user's settings and comments, and writes nothing if nothing changed", async () => {
  const { file, folder, run, imported } = await installation(NEWS);
  await writeFile(file, "# mine\nlogLevel: warn\ncollections:\n  - { name: own, access: Private }\n");
  await imported("--custodian", `news=${"a".repeat(64)}`);
  await writeFile(
    file,
    (await readFile(file, "utf8")).replace("- name: news\n", "- name: news\n    exclude: [example.net]\n"),
  );
  await writeFiles(folder, { "collections/news/acl/a.aclj": rule("org,", "block") });
  expect((await imported()).collections).toMatchObject([
    { name: "own", access: "Private" },
    { name: "news", exclude: ["example.net"], custodians: ["a".repeat(64)], visibilityRules: ["exclude org,"] },
  ]);
  expect(await readFile(file, "utf8")).toContain("# mine\nlogLevel: warn\n");
  expect((await run("--config", file)).stdout).toContain("is up to date");
});

test("another collection of the same name is not replaced", async () => {
  const { file, run, imported } = await installation(NEWS);
  const own = "collections:\n  - { name: news, access: Public, embargo: 1y }\n";
  await writeFile(file, own);
  expect(await run("--config", file)).toMatchObject({
    exitCode: 2,
    stderr: containing("--rename news=NEW"),
  });
  expect(await readFile(file, "utf8")).toBe(own);
  expect((await imported("--rename", "news=papers")).sources).toMatchObject([{ collection: "papers" }]);
});

test("remote files become URLs, and remote indexes are reported without their passwords", async () => {
  const { imported } = await installation({
    ...NEWS,
    "collections/news/indexes/more.cdxj": indexLine("far away.warc.gz"),
    "config.yaml": `locales: [de]\narchive_paths: [archive, "https://store.example.org/{coll}/"]\ncollections:\n  ia: memento+https://me:secret@archive.example.org/web/\n`,
  });
  expect(await imported()).toMatchObject({ stdout: containing("--all-files"), collections: [{ access: "Private" }] });
  const { stdout, sources, collections } = await imported("--all-files", "--access", "Public");
  expect(sources[1]).toMatchObject({
    inPlace: true,
    from: { urls: ["https://store.example.org/news/far%20away.warc.gz"] },
  });
  expect(collections).toMatchObject([{ name: "news", aliases: ["/de/news"] }]);
  expect(stdout).toContain("peer add https://archive.example.org/web/ --protocol memento");
  expect(stdout).not.toContain("secret");
});

test("a manifest names the claim, with the paths of pywb's container", async () => {
  const config = `collections:\n  "no":\n    index_paths: /webarchive/own/indexes\n    archive_paths: /webarchive/own/archive/\n    embargo: { newer: { days: 30 } }\n`;
  const { folder, file, run } = await installation({ ...collectionIn("own"), "config.yaml": config });
  await writeFile(file, "kind: ArchiveNode\nmetadata: { name: library }\n");
  const { stdout, stderr } = await run(
    "--archive-node",
    file,
    "--claims-in",
    join(folder, ".."),
    "--pywb-path",
    "/webarchive",
  );
  expect(stderr).toContain("Collection no: Private");
  expect(stderr).toContain("--access Public opens it");
  expect((parse(stdout, { version: "1.1" }) as { spec: object }).spec).toMatchObject({
    collections: [{ name: "no", embargo: "720h" }],
    ingest: [{ collection: "no", inPlace: true, volume: { claimName: "pywb", path: "own/archive" } }],
  });
});

test("a manifest keeps the other settings of the ArchiveNode, also in a further import", async () => {
  const { folder, file, run } = await installation(NEWS);
  const metadata = { name: "library", namespace: "archives", labels: { archive: "library" } };
  const maintained = { uid: "1", annotations: { "kubectl.kubernetes.io/last-applied-configuration": "{}" } };
  const head = { apiVersion: "archivestream.io/v1alpha1", kind: "ArchiveNode" };
  const [maps, scans] = [{ name: "maps" }, { name: "scans", collection: "maps", volume: { claimName: "scans" } }];
  const spec = { storage: { size: "1Ti" }, collections: [maps], ingest: [scans] };
  const nodeID = "a".repeat(64);
  const options = ["--archive-node", file, "--claim", `pywb=${folder}`, "--custodian", `news=${nodeID}`];
  await writeFile(file, JSON.stringify({ ...head, metadata: { ...metadata, ...maintained }, spec, status: {} }));

  const { stdout } = await run(...options, "--access", "Private");
  const news = { name: "news", access: "Private", shortTimestamps: "End", custodians: [{ nodeID }] };
  const volume = { claimName: "pywb", path: "collections/news/archive" };
  const source = { name: containing("pywb-news"), collection: "news", inPlace: true, volume };
  expect(parse(stdout)).toEqual({
    ...head,
    metadata,
    spec: { ...spec, collections: [maps, news], ingest: [scans, source] },
  });
  await writeFile(file, stdout);
  expect(await run(...options)).toMatchObject({ exitCode: 0, stdout });
  expect(await run(...options, "--rename", "news=maps")).toMatchObject({
    exitCode: 2,
    stdout: "",
    stderr: containing("another collection named maps"),
  });
  await writeFile(file, "kind: List\n");
  expect(await run(...options)).toMatchObject({ stdout: "", stderr: containing("expected one ArchiveNode") });
});

test("a folder without collections, and settings that are not YAML, are refused", async () => {
  const { folder, run } = await installation({ "config.yaml": "collections: [" });
  expect(await run()).toMatchObject({ exitCode: 2, stderr: containing("config.yaml") });
  await rm(join(folder, "config.yaml"));
  await mkdir(join(folder, "collections"));
  expect(await run()).toMatchObject({ exitCode: 2, stderr: containing("has no collections") });
});

const WITH_PATH_INDEX = "collections:\n  own:\n    index_paths: own.cdxj\n    archive_paths: paths.txt\n";

test("a path index gives folders and URLs, and files without a location are named", async () => {
  const { folder, imported } = await installation({
    "config.yaml": WITH_PATH_INDEX,
    "own.cdxj": ["a", "b", "c", "d", "e"].map((name) => indexLine(`${name}.warc.gz`)).join(""),
    "paths.txt": [
      "a.warc.gz\tgone/a.warc.gz\t/srv/pywb/one/renamed.warc.gz",
      "b.warc.gz\tfile:///srv/pywb/one/below/b.warc.gz",
      "c.warc.gz\thttps://store.example.org/c.warc.gz",
      "d.warc.gz\ts3://bucket/d.warc.gz",
      "dark.warc.gz\tdark/dark.warc.gz",
    ].join("\r\n"),
    ...{ "one/renamed.warc.gz": "a", "one/below/b.warc.gz": "b", "dark/dark.warc.gz": "in no index" },
  });
  expect(await imported("--pywb-path", "/srv/pywb", "--all-files")).toMatchObject({
    stdout: containing("are left out: s3://bucket/d.warc.gz, e.warc.gz"),
    collections: [{ access: "Public" }],
    sources: [{ from: { folder: join(folder, "one") } }, { from: { urls: ["https://store.example.org/c.warc.gz"] } }],
  });
});

test("many folders of a path index are joined, unless that adds files, and other files in them close the collection", async () => {
  const names = Array.from({ length: 12 }, (_none, at) => `store/${at < 10 ? "a" : "b"}/${at}/${at}.warc.gz`);
  const { folder, imported } = await installation({
    "config.yaml": WITH_PATH_INDEX,
    "own.cdxj": names.map((_path, at) => indexLine(`${at}.warc.gz`)).join(""),
    "paths.txt": names.map((path, at) => `${at}.warc.gz\t${path}\n`).join(""),
    ...Object.fromEntries([...names, "store/dark/x.warc.gz"].map((path) => [path, path])),
  });
  expect(await imported()).toMatchObject({
    collections: [{ access: "Public" }],
    sources: ["store/a", "store/b"].map((path) => ({ from: { folder: join(folder, path) } })),
  });
  await writeFiles(folder, { "store/b/11/x.warc.gz": "in no index" });
  expect(await imported()).toMatchObject({ stdout: containing("11/x.warc.gz"), collections: [{ access: "Private" }] });
});

test("captures that were removed from the index stay hidden", async () => {
  const record = (path: string, year: number) =>
    warcRecord({
      uri: `http://example.org/${path}`,
      date: `${year}-01-01T00:00:00Z`,
      block: httpResponse({ body: path }),
    });
  const { imported } = await installation({
    ...NEWS,
    "collections/news/archive/a.warc.gz": gzipEach([
      record("", 2014),
      record("", 2015),
      record("ann smith", 2014),
      record("bob", 2016),
    ]),
    "collections/news/indexes/old.cdx":
      " CDX N b a m s k r V g\norg,example)/bob 20160101000000 http://example.org/bob - 200 - - 0 a.warc.gz\n",
  });
  const visibilityRules = [
    "exclude http://example.org/ exact from=20150101000000 to=20150101000000",
    "exclude http://example.org/ann%20smith exact",
  ];
  expect(await imported()).toMatchObject({ exitCode: 0, collections: [{ access: "Public", visibilityRules }] });
});
