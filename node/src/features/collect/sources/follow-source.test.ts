import { once } from "node:events";
import { chmod, mkdir, readdir, rename, rm, symlink, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { settingsInMemory } from "../../../../../test/testkit/components/settings-in-memory.ts";
import { type SiteHandler, startWebsite } from "../../../../../test/testkit/servers/website.ts";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../../../../test/testkit/wait-until.ts";
import { IngestError } from "../../../archive/ingest/errors.ts";
import type { IngestReceipt } from "../../../archive/ingest/ingest-service.ts";
import { DamagedFiles } from "../../../archive/integrity/damaged-files.ts";
import { InPlaceFiles } from "../../../archive/locations/in-place/in-place-files.ts";
import { SecretStore } from "../../../archive/secrets/secret-store.ts";
import { SavedSecrets } from "../../../collect/sessions/saved-secrets.ts";
import type { SourceConfig } from "../../../contract/settings/sources.ts";
import { NodeState } from "../../../platform/lifecycle/node-state.ts";
import { createLogger } from "../../../platform/observability/logging.ts";
import { ImportedFiles } from "./imported-files.ts";
import { createSources } from "./sources.ts";

const RECEIPT: IngestReceipt = {
  hash: "a".repeat(64),
  size: 1,
  records: 1,
  captures: 1,
  damaged: [],
  digests: undefined,
  created: true,
};

const unasked = () => Promise.reject(new Error("not asked for here"));

const WAIT = { deadlineMs: 30_000 };

/** The sources of an empty archive. They stop with the test. */
async function sourcesIn(dataDir: string, intake: object = { take: async () => RECEIPT }) {
  const outcomes: string[] = [];
  const looks: boolean[] = [];
  const settings = settingsInMemory();
  const state = new NodeState();
  const sources = createSources({
    dataDir,
    settings,
    state,
    inPlace: new InPlaceFiles(join(dataDir, "in-place.db")),
    stored: {
      check: unasked,
      repair: unasked,
      damaged: new DamagedFiles(join(dataDir, "damaged"), Date.now, () => undefined),
    },
    secrets: new SavedSecrets(new SecretStore(dataDir, () => [Buffer.alloc(32)]), "source"),
    intake: {
      checkRoom: async () => undefined,
      room: {
        quotaOf: () => Infinity,
        bytesOf: async () => 0,
        quotaLeft: async () => Infinity,
        forCopies: async () => Infinity,
      },
      take: unasked,
      ingestSmallFiles: unasked,
      ingestWacz: unasked,
      takeInPlace: unasked,
      addStored: async () => false,
      ...intake,
    },
    metrics: {
      countFile: (_source, outcome) => void outcomes.push(outcome),
      polled: (_source, isRead) => void looks.push(isRead),
      watchInPlace: () => undefined,
      remove: () => undefined,
    },
    logger: createLogger("error", "test"),
  });
  const { signal } = new AbortController();
  await sources.start(signal);
  onTestFinished(() => sources.stop(signal));
  const { statusOf, checkNow } = sources.service;
  const checked = (name: string) =>
    waitUntil(`a check of ${name}`, () => (statusOf(name)?.state ?? "checking") !== "checking" && statusOf(name), WAIT);
  const sourceOf = (from: SourceConfig["from"], name: string) => ({ name, collection: "default", from });
  return {
    outcomes,
    looks,
    settings,
    state,
    statusOf,
    checkNow,
    checked,
    configured: (from: SourceConfig["from"], name = "scans") => {
      settings.declare("file", { sources: [sourceOf(from, name)] });
      return checked(name);
    },
    /** Not checked by a form, like an entry from a backup. */
    ofUser: async (from: SourceConfig["from"], name = "scans") => {
      await settings.save("sources", sourceOf(from, name), "Ada");
      return checked(name);
    },
  };
}

async function writeSettled(path: string, text: string): Promise<void> {
  await writeFile(path, text);
  await utimes(path, 0, 0);
}

test("a WACZ file is detected by its content, and its rejected files are counted", async () => {
  await using folder = await tempDir("package-source");
  await writeSettled(join(folder.path, "crawl.warc"), "PK\u0003\u0004 package");
  const ingestWacz = async () => ({
    hash: RECEIPT.hash,
    size: RECEIPT.size,
    files: [{ ...RECEIPT, filename: "good.warc" }],
    refused: [{ filename: "bad.warc", error: new IngestError("NOT_AN_ARCHIVE", { size: 1 }) }],
  });
  const { configured, outcomes } = await sourcesIn(join(folder.path, "data"), { ingestWacz });
  await configured({ folder: folder.path });
  expect(outcomes).toEqual(["stored", "refused"]);
});

test("files that were stored in part or rejected are reported, also after a restart, until they leave the source", async () => {
  await using folder = await tempDir("flawed-source");
  const offered = join(folder.path, "offered");
  await mkdir(offered);
  for (const name of ["cut", "notes", "withdrawn", "whole"]) await writeSettled(join(offered, `${name}.warc`), name);
  const take = async (_file: unknown, { filename }: { readonly filename: string }): Promise<IngestReceipt> => {
    if (filename === "notes.warc") throw new IngestError("NOT_AN_ARCHIVE", { size: 5 });
    if (filename === "withdrawn.warc")
      throw new IngestError("WITHDRAWN", { hash: "", collection: "", withdrawnAt: "" });
    return { ...RECEIPT, damaged: filename === "cut.warc" ? [{ offset: 7, length: 9, reason: "truncated" }] : [] };
  };
  const noted = async (intake: object) => {
    const { configured, state } = await sourcesIn(join(folder.path, "data"), intake);
    await configured({ folder: offered });
    return state.message;
  };
  const note = await noted({ take });
  expect(note).toContain("cut.warc (9 bytes cannot be read, first at 7: truncated)");
  expect(note).toContain("notes.warc (not stored: no WARC or ARC record");
  expect(note).not.toMatch(/withdrawn|whole/);
  expect(await noted({})).toBe(note);
  for (const name of ["cut", "notes"]) await rm(join(offered, `${name}.warc`));
  expect(await noted({})).toBe("");
});

test("a hundred failing files do not block the others forever", { tags: "system" }, async () => {
  await using folder = await tempDir("failing-source");
  const offered = join(folder.path, "offered");
  await mkdir(offered);
  for (let file = 0; file <= 100; file += 1) await writeSettled(join(offered, `${file}.warc`), String(file));
  const failing = new Set<string>();
  const take = async (_file: unknown, { filename }: { readonly filename: string }) => {
    if (failing.size === 100 && !failing.has(filename)) return RECEIPT;
    failing.add(filename);
    throw new Error("not now");
  };
  const { configured, checkNow, checked, outcomes } = await sourcesIn(join(folder.path, "data"), { take });
  await configured({ folder: offered });
  checkNow("scans");
  await checked("scans");
  expect(outcomes).toEqual(["stored"]);
});

test("a partial download is kept while its URL is unreachable", async () => {
  await using folder = await tempDir("silent-source");
  await using site = await startWebsite(() => (request) => request.socket.destroy());
  const { configured, looks } = await sourcesIn(folder.path, {});
  const parts = join(folder.path, "source-parts", "web");
  await mkdir(parts, { recursive: true });
  await writeFile(join(parts, "half"), "half of a file");
  await configured({ urls: [`${site.url}/file.warc`] }, "web");
  expect(looks).toEqual([false]);
  expect(await readdir(parts)).toContain("half");
});

test("folders and files that cannot be read are skipped and reported", async () => {
  await using folder = await tempDir("unreadable-source");
  const offered = join(folder.path, "offered");
  await mkdir(join(offered, "lost+found"), { recursive: true, mode: 0o755 });
  await writeSettled(join(offered, "z.warc"), "readable");
  await symlink("nowhere", join(offered, "link.warc"));
  // Root may read everything, but not a folder whose name it cannot spell.
  await mkdir(Buffer.from(join(offered, "m\xfcller"), "latin1"));
  await chmod(join(offered, "lost+found"), 0);
  const { configured, outcomes, state } = await sourcesIn(join(folder.path, "data"));
  await configured({ folder: offered });
  await chmod(join(offered, "lost+found"), 0o755);
  expect(outcomes).toEqual(["stored"]);
  expect(state.message).toContain("link.warc (not a regular file)");
  expect(state.message).toContain("ller (its name is not UTF-8)");
  expect(state.message.includes("lost+found (permission denied)")).toBe(process.getuid?.() !== 0);
});

test("the URLs of a source are read like any list of URLs", async () => {
  await using folder = await tempDir("listed-source");
  await using site = await startWebsite({ "/a.warc": "a", "/b.warc": "b", "/c.warc": "c" });
  const { configured, outcomes } = await sourcesIn(folder.path);
  await configured({ urls: [`${site.url}/a.warc, ${site.url}/b.warc`, `${new URL(site.url).host}/c.warc`] });
  expect(outcomes).toEqual(["stored", "stored", "stored"]);
});

test("a source waits for its collection, and changes of other sources do not restart it", async () => {
  await using folder = await tempDir("live-source");
  await using site = await startWebsite({ "/a.warc": "a", "/b.warc": "b" });
  const { settings, checked, statusOf } = await sourcesIn(folder.path);
  const first = { name: "first", collection: "later", from: { urls: [`${site.url}/a.warc`] } };
  settings.declare("file", { sources: [first] });
  expect(await checked("first")).toMatchObject({ state: "waiting", problems: [expect.stringContaining('"later"')] });
  await settings.save("collections", { name: "later", access: "Public", embargoSeconds: 0, exclude: [] }, "Ada");
  expect(await checked("first")).toMatchObject({ state: "current", importedFiles: 1 });
  const second = { name: "second", collection: "default", from: { urls: [`${site.url}/b.warc`] } };
  settings.declare("file", { sources: [first, second] });
  await checked("second");
  settings.declare("file", { sources: [first] });
  await waitUntil("the end of the second source", () => statusOf("second") === undefined, WAIT);
  await settings.remove("collections", "later", "Ada");
  expect(await checked("first")).toMatchObject({ state: "waiting" });
  expect(site.asked).toEqual(["/a.warc", "/a.warc", "/b.warc", "/b.warc"]);
});

test("a source of users reads only allowed folders, whatever its path or links say", async () => {
  await using folder = await tempDir("confined-source");
  const [allowed, outside] = [join(folder.path, "in"), join(folder.path, "in-private")];
  for (const path of [join(allowed, "sub"), outside]) {
    await mkdir(path, { recursive: true });
    await writeSettled(join(path, "a.warc"), path);
  }
  await symlink(outside, join(allowed, "link"));
  const { ofUser, settings, outcomes, checked } = await sourcesIn(join(folder.path, "data"));
  const refused = { state: "failed", problems: [expect.stringContaining("allowInBrowser.folders")] };
  await settings.save("allowInBrowser", { folders: [allowed] }, "Ada");
  expect(await ofUser({ folder: allowed })).toMatchObject(refused);
  settings.declare("file", { allowInBrowser: [{ folders: [allowed] }] });
  expect(await checked("scans")).toMatchObject({ state: "current", importedFiles: 1 });
  for (const [at, path] of [outside, `${allowed}/../in-private`, join(allowed, "link")].entries())
    expect(await ofUser({ folder: path }, `other-${at}`)).toMatchObject(refused);
  settings.declare("file", { allowInBrowser: [{ folders: [allowed, "mistyped"] }] });
  expect(await checked("scans")).toMatchObject(refused);
  expect(outcomes).toEqual(["stored"]);
});

test("a folder that becomes a link after the listing is not followed", async () => {
  await using folder = await tempDir("swapped-source");
  const [sub, outside] = [join(folder.path, "in", "sub"), join(folder.path, "outside")];
  for (const path of [sub, outside]) {
    await mkdir(path, { recursive: true });
    await writeSettled(join(path, "a.warc"), "text");
  }
  let swapped: Promise<void> | undefined;
  const checkRoom = () => (swapped ??= rename(sub, join(folder.path, "old")).then(() => symlink(outside, sub)));
  const { ofUser, settings, outcomes } = await sourcesIn(join(folder.path, "data"), { checkRoom });
  settings.declare("file", { allowInBrowser: [{ folders: [join(folder.path, "in")] }] });
  expect((await ofUser({ folder: join(folder.path, "in") })).problems[0]).toContain("no longer a regular file");
  expect(outcomes).toEqual([]);
});

test("problems name a URL without its signature and password", async () => {
  await using folder = await tempDir("signed-source");
  await using site = await startWebsite({
    "/refused.warc?sv=1&sig=SECRET": (_request, response) => void response.writeHead(403).end(),
    "/moved.warc?sv=1&sig=SECRET": ({ headers }, response) =>
      void response.writeHead(302, { location: `http://ada:SECRET@${headers.host}/cut.warc?sig=SECRET` }).end(),
    "/cut.warc?sig=SECRET": (_request, response) => void response.destroy(),
  });
  const { configured, state } = await sourcesIn(folder.path);
  for (const [name, failing] of Object.entries({ refused: "refused", moved: "cut" })) {
    const { problems } = await configured({ urls: [`${site.url}/${name}.warc?sv=1&sig=SECRET`] }, name);
    expect(problems).toEqual([expect.stringContaining(`${site.url}/${failing}.warc `)]);
    expect([...problems, state.message].join()).not.toContain("SECRET");
  }
});

test("a source of users reaches only allowed internal servers, and a withdrawal ends its download", async () => {
  await using folder = await tempDir("internal-source");
  const download = Promise.withResolvers<Parameters<SiteHandler>[1]>();
  await using other = await startWebsite({});
  await using site = await startWebsite({
    "/moved.warc": (_request, response) => void response.writeHead(302, { location: `${other.url}/a.warc` }).end(),
    "/endless.warc": ({ method }, response) => {
      if (method === "HEAD") return void response.end();
      response.write("start");
      download.resolve(response);
    },
  });
  const { ofUser, settings, checked } = await sourcesIn(folder.path);
  const refused = { state: "failed", problems: [expect.stringMatching(/not public/)] };
  const places = [{ wasapi: other.url }, { s3: other.url, bucket: "files" }, { azure: other.url, bucket: "files" }];
  for (const [at, from] of places.entries()) expect(await ofUser(from, `service-${at}`)).toMatchObject(refused);
  expect(await ofUser({ urls: [`${site.url}/endless.warc`] })).toMatchObject(refused);
  expect(site.asked).toEqual([]);
  settings.declare("file", { allowInBrowser: [{ hosts: [new URL(site.url).host] }] });
  expect(await ofUser({ urls: [`${site.url}/moved.warc`] }, "moved")).toMatchObject(refused);
  const closed = once(await download.promise, "close");
  settings.declare("file", { allowInBrowser: undefined });
  await closed;
  expect(await checked("scans")).toMatchObject(refused);
  expect(other.asked).toEqual([]);
});

test("allowed credentials go only to their host, and are used as soon as they appear", async () => {
  await using folder = await tempDir("credentials-source");
  const signatures: (string | undefined)[] = [];
  await using site = await startWebsite(() => ({ headers }, response) => {
    signatures.push(headers.authorization);
    response
      .writeHead(200, { "content-type": "application/xml" })
      .end("<ListBucketResult><Name>files</Name></ListBucketResult>");
  });
  const credentials = join(folder.path, "keys");
  const from = { s3: site.url, bucket: "files", credentials };
  const { ofUser, settings, checked, statusOf } = await sourcesIn(join(folder.path, "data"));
  const hosts = [new URL(site.url).host];
  settings.declare("file", { allowInBrowser: [{ hosts }] });
  expect((await ofUser(from)).problems[0]).toContain("allowInBrowser.credentials");
  await mkdir(credentials);
  const files = { host: "storage.example", "access-key-id": "KEYID", "secret-access-key": "secret" };
  for (const [name, text] of Object.entries(files)) await writeFile(join(credentials, name), text);
  settings.declare("file", { allowInBrowser: [{ hosts, credentials: [credentials] }] });
  expect((await checked("scans")).problems[0]).toContain("the credentials are not for 127.0.0.1");
  expect(signatures).toEqual([]);
  await writeFile(join(credentials, "host"), "127.0.0.1\n");
  await waitUntil("a check with the new credentials", () => statusOf("scans")?.state === "current", WAIT);
  expect(signatures).toEqual([expect.stringContaining("KEYID")]);
});

test("recycle bins and snapshots are not imported, and earlier imports from a bin are reported", async () => {
  await using folder = await tempDir("recycled-source");
  // The source's own folder may be anywhere.
  const offered = join(folder.path, ".snapshot");
  for (const name of ["kept", "#recycle", "kept/@Recycle", "~snapshot"]) {
    await mkdir(join(offered, name), { recursive: true });
    await writeSettled(join(offered, name, "a.warc"), "text");
  }
  const dataDir = join(folder.path, "data");
  await (await ImportedFiles.open(join(dataDir, "sources", "scans"))).add("#recycle/a.warc 4 0");
  const { configured, outcomes, checkNow, checked } = await sourcesIn(dataDir);
  expect((await configured({ folder: offered })).problems).toEqual([
    expect.stringMatching(/^imported from a recycle bin .+: #recycle\/a.warc$/),
  ]);
  await rm(join(offered, "#recycle", "a.warc"));
  checkNow("scans");
  expect((await checked("scans")).problems).toEqual([]);

  await using site = await startWebsite(() => "text");
  const { problems } = await configured({ urls: [`${site.url}/%23recycle/a.warc`] }, "urls");
  expect(problems).toEqual([expect.stringContaining("it is in a recycle bin")]);
  expect(outcomes).toEqual(["stored"]);
});
