/** An owner that is lost, or restored from an older state, gets its collections back from their mirrors. */
import { cp, mkdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { NodeArchive, type SampleFile, sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { SYNC_TIMEOUT_MS, SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { freePort } from "../../testkit/free-port.ts";
import { pngImage } from "../../testkit/samples/png-image.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SLOW = { timeout: 5 * SYNC_TIMEOUT_MS };
const IMAGE = pngImage(4, 4);
const [kept, withdrawn, later] = ["kept", "withdrawn", "later"].map((name) => sampleFile({ name, pages: 2 })) as [
  SampleFile,
  SampleFile,
  SampleFile,
];

let folder: TempDir;
let owner: SyncNode;
let holders: readonly [SyncNode, SyncNode];
let user: LoggedIn;

const until = <T>(what: string, condition: () => Promise<T | undefined | false>) =>
  waitUntil(what, condition, { deadlineMs: SYNC_TIMEOUT_MS }).catch((error: unknown) => {
    const logs = [owner, ...holders].map(({ node }) => node.log().slice(-2_000));
    throw new Error(`${String(error)}\n${logs.join("\n---\n")}`, { cause: error });
  });
const entryAt = async (node: SyncNode) =>
  (await node.ask("collection-list", {})).find(({ key }) => key === "papers")?.value;
const stores = (node: SyncNode, { sha256 }: SampleFile) => node.storedFile(sha256).then(Boolean, () => false);
const send = (path: string, fields: Readonly<Record<string, string | Blob>>) => user.send("/collection", path, fields);

async function upload(file: SampleFile): Promise<void> {
  await using archive = new NodeArchive(owner.node);
  expect((await archive.upload(file.bytes, "papers")).status).toBe(201);
}

async function startOwner(): Promise<void> {
  user = await logIn(await owner.start());
}

async function untilHoldersHave(embargoSeconds: number): Promise<void> {
  for (const holder of holders) {
    await until("the owner's rules", async () => (await entryAt(holder))?.embargoSeconds === embargoSeconds);
  }
}

beforeAll(async () => {
  folder = await tempDir("restore-from-mirrors");
  const config = join(folder.path, "holder.json");
  await writeFile(config, "{}");
  const place = async (name: string, ...args: string[]) =>
    new SyncNode(join(folder.path, name), await freePort(), args, {});
  owner = await place("owner");
  holders = [await place("a", "--config", config), await place("b", "--config", config)];
  await Promise.all([startOwner(), ...holders.map((holder) => holder.start())]);
  for (const holder of holders) await Promise.all([owner.addPeer(holder), holder.addPeer(owner)]);

  expect(await send("/collection", { name: "papers", new: "true", access: "Private", embargo: "1" })).toBe(303);
  const rules = { exclude: "secret.example.org", networks: "192.0.2.0/24" };
  expect(await send("/collection", { name: "papers", title: "Papers", licence: "CC BY 4.0", ...rules })).toBe(303);
  expect(await send("/collection/image?name=papers", { image: new Blob([new Uint8Array(IMAGE)]) })).toBe(303);
  for (const file of [kept, withdrawn]) await upload(file);
  expect(await send("/tags", { collection: "papers", file: kept.sha256, tags: "donated" })).toBe(303);
  await owner.ask("withdraw", { collection: "papers", hash: withdrawn.sha256, erase: true });
  await owner.ask("withdraw-page", {
    collection: "papers",
    address: kept.urls[1] ?? "",
    reason: "asked",
    tellReaders: true,
  });
  const custodians = Object.fromEntries(holders.map(({ node }) => [`custodian-${node.nodeId}`, "on"]));
  expect(await send("/collection/custody", { name: "papers", ...custodians, minCopies: "3" })).toBe(303);

  const mirrors = [{ name: "papers", peer: owner.node.nodeId, collection: "papers" }];
  await writeFile(`${config}.new`, JSON.stringify({ mirrors }));
  await rename(`${config}.new`, config);
  for (const holder of holders) await until("the copy", () => stores(holder, kept));
}, SLOW.timeout);

afterAll(async () => {
  await Promise.all([owner, ...holders].map((node) => node.end()));
  await folder.remove();
});

test("custody is refused for a stranger, with decreasing numbers, and from an outdated form", SLOW, async () => {
  const before = await entryAt(owner);
  expect(await send("/collection/custody", { name: "papers", [`custodian-${"a".repeat(64)}`]: "on" })).toBe(400);
  expect(await send("/collection/custody", { name: "papers", opened: "", minCopies: "2" })).toBe(409);
  await expect(owner.ask("collection-set", { name: "papers", fields: { maxCopies: "2" } })).rejects.toThrow("decrease");
  expect(await entryAt(owner)).toEqual(before);
  expect((await user.get("/collection?name=papers")).text).toContain("administrators of a custodian can read");
});

test("a lost owner is rebuilt from its key and the address of one mirror", SLOW, async () => {
  // Each mirror has then seen a record that lists both.
  expect(await send("/collection", { name: "papers", embargo: "2" })).toBe(303);
  await untilHoldersHave(2 * 86_400);
  const before = await entryAt(owner);
  const keyFile = join(owner.dataDir, "keys", "identity.key");
  const key = await readFile(keyFile);
  await owner.kill();
  await rm(owner.dataDir, { recursive: true });
  await mkdir(join(owner.dataDir, "keys"), { recursive: true, mode: 0o700 });
  await writeFile(keyFile, key, { mode: 0o600 });
  await startOwner();

  const address = holders[0].node.url;
  expect(await send("/restore", { address, nodeId: "a".repeat(64) })).toBe(400);
  expect((await owner.ask("peer-list", {})).filter(({ admission }) => admission === "approved")).toEqual([]);
  expect(await send("/restore", { address })).toBe(303);
  expect(await entryAt(owner)).toEqual({ ...before, copies: { minCopies: 3, targetCopies: 3, maxCopies: 5 } });
  await until("the files", async () => (await owner.ask("collection-restores", {})).length === 0);

  expect([await stores(owner, kept), await stores(owner, withdrawn)]).toEqual([true, false]);
  const trusted = (await owner.ask("peer-list", {})).filter(({ admission }) => admission === "approved");
  expect(trusted.map(({ node_id }) => node_id).sort()).toEqual(holders.map(({ node }) => node.nodeId).sort());
  const { text } = await user.get("/collection?name=papers");
  for (const expected of ['value="Papers"', 'value="CC BY 4.0"', sha256Of(IMAGE).slice(0, 8)])
    expect(text).toContain(expected);
  expect((await user.get(`/tags?collection=papers&file=${kept.sha256}`)).text).toContain("donated");
  await using archive = new NodeArchive(owner.node);
  expect((await archive.get("/api/v1/collections/papers/withdrawn-pages")).text).toContain(kept.urls[1]);
  expect((await archive.upload(withdrawn.bytes, "papers")).json).toMatchObject({ code: "withdrawn-before" });

  expect(await send("/collection", { name: "papers", embargo: "3" })).toBe(303);
  await untilHoldersHave(3 * 86_400);
});

test("an owner that is restored from an older state takes the newer one from its mirrors", {
  ...SLOW,
  tags: "full",
}, async () => {
  const backup = join(folder.path, "backup");
  const disputed = sampleFile({ name: "disputed", pages: 2 });
  await upload(disputed);
  await owner.end();
  await cp(owner.dataDir, backup, { recursive: true, filter: (path) => !path.endsWith(".sock") });
  await startOwner();
  await upload(later);
  await owner.ask("withdraw", { collection: "papers", hash: disputed.sha256, erase: true });
  expect(await send("/collection", { name: "papers", embargo: "4", title: "Later papers" })).toBe(303);
  await untilHoldersHave(4 * 86_400);
  await until("the later file", () => stores(holders[0], later));
  await owner.kill();
  await rm(owner.dataDir, { recursive: true });
  await rename(backup, owner.dataDir);
  await startOwner();

  await until("the later file to come back", () => stores(owner, later));
  expect(await entryAt(owner)).toMatchObject({ embargoSeconds: 4 * 86_400 });
  expect((await user.get("/collection?name=papers")).text).toContain('value="Later papers"');
  expect(await owner.ask("trash-list", {})).toMatchObject([{ hash: disputed.sha256, isUnreviewed: true }]);
  expect(await stores(owner, disputed)).toBe(true);
  await using archive = new NodeArchive(owner.node);
  expect((await archive.upload(disputed.bytes, "papers")).json).toMatchObject({ code: "withdrawn-before" });
});

test("mirrors follow an owner that has changed its identity", { ...SLOW, tags: "full" }, async () => {
  await owner.end();
  await owner.command("identity", "rotate");
  await startOwner();
  expect(await send("/collection", { name: "papers", embargo: "5" })).toBe(303);
  await untilHoldersHave(5 * 86_400);
});
