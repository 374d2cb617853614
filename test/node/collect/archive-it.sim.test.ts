/** Copies an account from a service that behaves as the specification of Archive-It's transfer API says. */
import { hash } from "node:crypto";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type InPlaceNode, inPlaceNode } from "../../testkit/nodes/in-place-node.ts";
import { pageRecord } from "../../testkit/samples/warc-builder.ts";
import { testAuthority } from "../../testkit/servers/certificate-authority.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const PAGE_SIZE = 2;
const cleanUp = new AsyncDisposableStack();
const contents = new Map<string, Buffer>();
const files: { collection: number }[] = [];
let origin: string;
let credentials: string;
let node: InPlaceNode;

/** @param places - `good`, `flipped` or `gone` */
function offer(collection: number, name: string, places = ["good"], listed: object = {}): string {
  const bytes = pageRecord(`https://${name}.example/`, "<p>intact</p>");
  const filename = `ARCHIVEIT-${collection}-${name}.warc`;
  contents.set(`/good/${filename}`, bytes);
  contents.set(`/flipped/${filename}`, Buffer.from(bytes.toString().replace("intact", "broken")));
  const checksums = { md5: hash("md5", bytes), sha1: hash("sha1", bytes), ...listed };
  const locations = places.map((place) => `${origin}/${place}/${filename}`);
  const file = { account: 89, collection, crawl: null, filename, filetype: "warc", size: bytes.length };
  files.push({ ...file, ...{ checksums, locations } });
  return hash("sha256", bytes);
}

function pageOf(url: URL, isLoggedIn: boolean): string {
  const wanted = url.searchParams.getAll("collection");
  const all = files.filter(({ collection }) => isLoggedIn && (wanted.length === 0 || wanted.includes(`${collection}`)));
  const end = Number(url.searchParams.get("page") ?? 1) * PAGE_SIZE;
  url.searchParams.set("page", `${end / PAGE_SIZE + 1}`);
  return JSON.stringify({
    count: all.length,
    next: end < all.length ? url.href : null,
    files: all.slice(end - PAGE_SIZE, end),
  });
}

beforeAll(async () => {
  credentials = cleanUp.use(await tempDir("archive-it")).path;
  const authority = await testAuthority();
  const saved = { username: "teddy\r\n", password: "secret\n", host: "localhost", "ca.pem": authority.ca };
  for (const [name, text] of Object.entries(saved)) await writeFile(join(credentials, name), text);
  const tls = await authority.issue({ commonName: "localhost", usage: "serverAuth" });
  const server = createServer(tls, ({ url = "", headers }, response) => {
    const isLoggedIn = headers.authorization === `Basic ${btoa("teddy:secret")}`;
    if (url.startsWith("/webdata")) response.end(pageOf(new URL(url, origin), isLoggedIn));
    else if (isLoggedIn && contents.has(url)) response.end(contents.get(url));
    else response.writeHead(404).end();
  }).listen(0, "localhost");
  await once(server, "listening");
  cleanUp.defer(() => void server.close());
  const host = `localhost:${(server.address() as AddressInfo).port}`;
  origin = `https://${host}`;
  const env = { NODE_EXTRA_CA_CERTS: join(credentials, "ca.pem") };
  node = cleanUp.use(await inPlaceNode({ allowInBrowser: { credentials: [credentials], hosts: [host] } }, { env }));
});
afterAll(() => cleanUp.disposeAsync());

const addAccount = (...args: string[]) =>
  node.command("source", "add-account", "--wasapi", `${origin}/webdata`, "--credentials", credentials, ...args);
const states = async (...args: string[]) =>
  (JSON.parse((await addAccount("--json", ...args)).stdout) as { state: string }[]).map(({ state }) => state);
const collection = (...args: string[]) => node.command("collection", ...args);

test("each collection is copied into a private one, from the location that has its files intact", async () => {
  const hashes = [offer(7, "one"), offer(7, "two", ["gone", "good"]), offer(7, "three", ["flipped", "good"])];
  offer(8, "sha", ["good"], { sha1: "0".repeat(40) });
  offer(9, "md", ["flipped"], { sha1: null });
  expect((await addAccount("--dry-run")).stdout).toMatch(/^ait-7 +3 +\d+ +new/m);
  expect(await states()).toEqual(["added", "added", "added"]);
  expect(await node.checked("ait-7")).toMatchObject({ state: "current", importedFiles: 3 });
  for (const one of hashes) expect((await node.archive.content(one, "ait-7")).status).toBe(200);
  expect((await collection("list")).stdout).toMatch(/^ait-7 .*Private/m);
  for (const [name, cause] of [
    ["ait-8", /its sha1 is/],
    ["ait-9", /its md5 is/],
  ] as const)
    expect(await node.checked(name)).toMatchObject({
      state: "failed",
      importedFiles: 0,
      problems: [expect.stringMatching(cause)],
    });
});

test("a repetition adds new collections, changes no others, and fills no public one", async () => {
  await collection("set", "ait-7", "--access", "Public");
  await collection("add", "ait-11");
  for (const id of [10, 11]) offer(id, `later${id}`);
  expect(await states()).toEqual(["exists", "exists", "exists", "added", "failed"]);
  expect((await addAccount("--only", "11")).exitCode).toBe(1);
  expect((await collection("list")).stdout).toMatch(/^ait-7 .*Public/m);
  await collection("remove", "ait-10", "--trash");
  await expect.poll(() => states("--only", "10")).toEqual(["failed"]);
});

test("an empty list is a failure unless the login shows other files", async () => {
  const add = async (name: string, from: object) => {
    const source = { collection: "default", from: { wasapi: `${origin}/webdata`, ...from } };
    await node.archive.send("PUT", `/api/v1/sources/${name}`, source);
    return node.checked(name);
  };
  expect((await add("unused", { credentials, sourceCollection: "99" })).state).toBe("current");
  expect((await add("anonymous", {})).problems).toEqual([expect.stringContaining("add credentials")]);
  await writeFile(join(credentials, "password"), "outdated");
  expect((await node.check("ait-7")).state).toBe("failed");
  expect((await addAccount()).stderr).toContain("check the credentials");
});
