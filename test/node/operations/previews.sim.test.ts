/** Previews say what the change then does, change nothing, and exist for everything that takes something away. */
import { readdir, readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { afterAll, beforeAll, expect, expectTypeOf, onTestFinished, test, vi } from "vitest";
import { LOOKUPS } from "../../../node/src/cli/dry-run.ts";
import { createClient } from "../../../node/src/client/client.ts";
import type { Effects as ClientEffects } from "../../../node/src/client/effects.ts";
import { effectsText } from "../../../node/src/features/curate/change-previews/effect-items.ts";
import {
  OPERATIONS,
  type OperationInput,
  type OperationName,
  type Operations,
} from "../../../node/src/features/operations.ts";
import type { Effects } from "../../../node/src/model/collections/effects.ts";
import type { AnyOperation } from "../../../node/src/operations/operation.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { socketFile } from "../../../node/src/start/control/socket-path.ts";
import { runCommandInProcess as run } from "../../testkit/clients/node-command.ts";
import { sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let holder: MirrorArchive;
beforeAll(async () => {
  ({ owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder"));
});
afterAll(() => cleanUp.disposeAsync());

const clientOf = ({ node }: MirrorArchive, token = node.token) =>
  createClient<Operations>({ server: node.webUrl ?? "", token });
const preview = <N extends OperationName>(name: N, input: OperationInput<N>, at = owner) =>
  clientOf(at).preview(name, input);
const effectsAt = ({ id }: MirrorArchive, { partners }: ClientEffects) =>
  partners.filter(({ nodeId }) => nodeId === id).map(({ effect, collection = "" }) => `${effect} ${collection}`.trim());
const shownBy = ({ shown = [] }: ClientEffects) =>
  Object.fromEntries(shown.map(({ audience, captures }) => [audience, captures]));

const DIGEST = { "WARC-Payload-Digest": `sha1:${"A".repeat(32)}` };
const original = (uri: string, year: number) =>
  warcRecord({ uri, date: `${year}-01-01T00:00:00Z`, block: httpResponse({ body: "same" }), fields: DIGEST });
const revisit = (uri: string, year: number, refersTo: string) =>
  warcRecord({
    type: "revisit",
    uri,
    date: `${year}-01-01T00:00:00Z`,
    block: httpResponse({ body: "" }),
    fields: { ...DIGEST, "WARC-Refers-To-Target-URI": refersTo },
  });

/** Two originals in one file. Another file has two revisits of `a`, one under another URL, and one of `b`. */
async function deduplicated(name: string) {
  const [a, b, c] = [`http://${name}.example/a`, `http://${name}.example/b`, `http://${name}.example/c`] as const;
  const originals = gzipEach([original(a, 2010), original(b, 2010)]);
  await owner.place.ask("collection-add", { name, access: "Public" });
  for (const bytes of [originals, gzipEach([revisit(a, 2012, a), revisit(c, 2012, a), revisit(b, 2012, b)])])
    expect((await owner.api.upload(bytes, name)).status).toBe(201);
  /** As readers find it. */
  const measure = async () => {
    const get = (path: string) => fetch(`${owner.node.webUrl}/${name}/${path}`);
    const lines = (await (await get(`cdx?url=${name}.example/*&output=json`)).text()).split("\n");
    const listed = lines
      .filter((line) => line.includes("urlkey"))
      .map((line) => JSON.parse(line) as Record<string, string>);
    let broken = 0;
    for (const { url, timestamp } of listed) {
      const response = await get(`${timestamp}id_/${url}`);
      if ((await response.text()) !== "same") broken += 1;
    }
    return { captures: 5 - listed.length, revisits: broken };
  };
  expect(await measure()).toEqual({ captures: 0, revisits: 0 });
  return { a, b, hash: sha256Of(originals), size: originals.length, measure };
}

async function mirrored(name: string) {
  const file = sampleFile({ name, pages: 3 });
  await owner.place.ask("collection-add", { name, access: "Public" });
  await owner.upload(name, file);
  await holder.addMirror(name, owner, {});
  await holder.untilShown(name, file.urls[0]);
  await owner.untilHolder(name, holder, { state: "confirmed" });
  return file;
}

test("every operation that takes something away has a preview", () => {
  const withoutPreview = Object.entries<AnyOperation>(OPERATIONS)
    .filter(([, { audit, preview: has }]) => audit !== "read-only" && has === undefined)
    .filter(([name, { summary }]) =>
      /\b(withdraw|delete|remove|revoke|block|leave|reset)\b/i.test(`${name} ${summary.split(" ")[0]}`),
    );
  expect(withoutPreview.map(([name]) => name)).toEqual([]);
  for (const name of ["collection-save", "collection-set", "mirror-consent", "withdrawal-request-decide"] as const)
    expect(OPERATIONS[name].preview, name).toBeDefined();
  for (const name of LOOKUPS) expect(OPERATIONS[name].audit, name).toBe("read-only");
  expectTypeOf<Effects>().toExtend<ClientEffects>();
  expectTypeOf<keyof Effects>().toEqualTypeOf<keyof ClientEffects>();
});

test("so has every operation that lifts a restriction, except for those that the reference names", () => {
  const withoutPreview = Object.entries<AnyOperation>(OPERATIONS)
    .filter(([, { audit, preview: has }]) => audit !== "read-only" && has === undefined)
    .filter(
      ([name, { input }]) =>
        /-(lift|reopen|restore|recover|consent)\b/.test(name) || JSON.stringify(input).includes('"embargoSeconds"'),
    );
  expect(withoutPreview.map(([name]) => name).sort()).toEqual(["collection-add", "collection-restore", "mirror-add"]);
});

test("a preview counts what becomes visible for each audience, without what stays hidden", async () => {
  const { a, b, measure } = await deduplicated("opened");
  const name = "opened";
  const shown = async (change: object) => shownBy(await preview("collection-save", { name, ...change }));
  await owner.place.ask("collection-save", { name, access: "Private", exclude: [b] });
  await owner.place.ask("withdraw-page", { collection: name, address: a, from: "2012", reason: "asked" });
  expect(await shown({ access: "Private", embargoSeconds: 86_400 })).toEqual({});
  expect(await shown({ networks: ["192.0.2.0/24"] })).toEqual({ networks: 2 });
  expect(await shown({ access: "Federation", exclude: [] })).toEqual({ "trusted-peers": 4, users: 2 });
  const { notes } = await preview("collection-save", { name, custodians: [holder.id] });
  expect(notes.map(({ code }) => code)).toEqual(expect.arrayContaining(["new-custodian"]));
  const change = { name, access: "Public" } as const;
  expect(effectsText((await preview("collection-set", change)) as Effects)).toContain(
    "This makes 2 captures of opened visible to everyone.",
  );
  await owner.place.ask("collection-set", change);
  expect(5 - (await measure()).captures).toBe(2);
});

test("so do the restores of a page, a file and a collection, whose forms ask first", async () => {
  const { a, hash, measure } = await deduplicated("back");
  const [collection, user] = ["back", await owner.user()];
  await owner.place.ask("withdraw-page", { collection, address: a, from: "2012", reason: "asked" });
  const { id } = await owner.place.ask("withdraw-page", { collection, address: "back.example/*", reason: "asked" });
  expect(shownBy(await preview("withdrawn-page-restore", { collection, id }))).toEqual({ everyone: 4 });
  expect(await user.send("/peers", "/withdraw-page/restore/review", { collection, id })).toBe(200);
  await owner.place.ask("withdrawn-page-restore", { collection, id });
  expect(5 - (await measure()).captures).toBe(4);

  const { headers } = await owner.api.send("DELETE", `/api/v1/collections/back/warcs/${hash}?trash=true`);
  expect(headers["archive-lost-revisits"]).toBe("2");
  expect(await user.send("/_trash", "/_trash/review", { collection, hash, action: "restore" })).toBe(200);
  expect((await preview("trash-restore-file", { collection, hash })).shown).toMatchObject([
    { audience: "everyone", isCut: true },
  ]);
  await owner.place.ask("collection-remove", { name: collection, trash: true });
  expect(shownBy(await preview("trash-restore-collection", { collection }))).toEqual({ everyone: 2 });
  await owner.place.ask("trash-restore-collection", { collection });
  expect(5 - (await measure()).captures).toBe(2);
});

test("a page withdrawal hides as many captures and breaks as many revisits as its preview says", async () => {
  const { a, measure } = await deduplicated("page");
  const input = { collection: "page", address: a, to: "2010", reason: "asked" };
  const effects = await preview("withdraw-page", input);
  expect(effects).toMatchObject({ captures: 1, revisits: 2, addresses: [a], isCut: false, areRevisitsCut: false });
  const counted = { collection: "page", address: a, to: "2010", countRevisits: true };
  expect((await owner.place.ask("withdrawn-page-related", counted)).revisits).toBe(2);
  const { text } = await (await owner.user()).get(`/withdraw-page?collection=page&address=${a}&to=2010&revisits=all`);
  expect(text).toContain("stored only in these captures: 2.");
  const command = ["withdrawn", "related", "page", a, "--count-revisits", "--data", owner.place.dataDir];
  expect((await run(...command)).stderr).toContain("would lose their content: 1\n");
  for (const time of ["first", "repeated"])
    expect(await owner.place.ask("withdraw-page", input), time).toMatchObject({ captures: 1, revisits: 2 });
  expect(effects).toMatchObject(await measure());
  expect(await preview("withdraw-page", input)).toMatchObject({ captures: 0, revisits: 0 });
});

test("so does a file withdrawal, except for revisits that have a second original", async () => {
  const { b, hash, size, measure } = await deduplicated("file");
  const input = { collection: "file", hash };
  expect(await preview("withdraw", { ...input, erase: true })).toMatchObject({
    captures: 2,
    revisits: 3,
    files: 1,
    bytes: size,
  });
  expect(await preview("withdraw", { ...input, trash: true })).toMatchObject({ captures: 2, canUndo: true });
  expect(await preview("collection-remove", { name: "file", trash: true })).toMatchObject({ canUndo: true });
  expect(await preview("collection-remove", { name: "file", erase: true })).toMatchObject({ canUndo: false });
  await owner.api.upload(gzipEach([original(b, 2011)]), "file");
  const effects = await preview("withdraw", { ...input, erase: true });
  const { stderr } = await run("withdraw", hash, "--erase", "--collection", "file", "--data", owner.place.dataDir);
  expect(stderr).toContain("have lost their content with it: 2");
  expect(effects).toMatchObject({ captures: 2, revisits: 2, canUndo: false });
  // The second original is one more capture.
  expect(await measure()).toEqual({ captures: 1, revisits: 2 });
  expect(await preview("withdraw", { ...input, erase: true })).toMatchObject({ captures: 0, files: 0 });
});

test("so do overlapping exclusions, rules and embargoes, and lifting them shows as many", async () => {
  const { a, b, measure } = await deduplicated("rules");
  const embargoSeconds = Math.round((Date.now() - Date.parse("2011-01-01")) / 86_400_000) * 86_400;
  expect(await preview("collection-save", { name: "rules", embargoSeconds, exclude: [b] })).toMatchObject({
    captures: 4,
    revisits: 0,
  });
  const change = { name: "rules", exclude: [b], visibilityRules: [`exclude ${a} to=2010`] };
  expect((await preview("collection-save", change)).notes).toContainEqual({ code: "quotations" });
  const effects = await preview("collection-save", change);
  await owner.place.ask("collection-save", change);
  expect(effects).toMatchObject({ captures: 3, revisits: 2 });
  expect(effects).toMatchObject(await measure());
  const lifted = await preview("collection-save", { name: "rules", exclude: [], visibilityRules: [] });
  expect(lifted).toMatchObject({ captures: 0, notes: [{ code: "more-visible" }], partners: [] });
  expect(shownBy(lifted)).toEqual({ everyone: 3 });
});

test("a mirror does what the preview expects of it", async () => {
  const { urls, sha256: hash, bytes } = await mirrored("town");
  const page = { collection: "town", address: urls[0] ?? "", reason: "asked" };
  expect(effectsAt(holder, await preview("withdraw-page", { ...page, askPeers: true }))).toEqual([
    "hides town",
    "asked",
  ]);
  await owner.until(
    "the counted copy",
    async () => (await owner.place.ask("copies-show", { collection: "town" })).summary.fewestCopies === 2,
  );
  expect(effectsAt(holder, await preview("withdraw", { collection: "town", hash, erase: true }))).toEqual([
    "erases town",
  ]);
  expect(effectsAt(holder, await preview("collection-save", { name: "town", exclude: [page.address] }))).toEqual([
    "hides town",
  ]);
  expect(effectsAt(holder, await preview("peer-block", { nodeId: holder.id }))).toEqual(["closes town"]);
  expect(effectsAt(holder, await preview("peer-remove", { nodeId: holder.id }))).toEqual(["stops-following town"]);
  expect(effectsAt(owner, await preview("peer-block", { nodeId: owner.id }, holder))).toEqual(["not-followed town"]);
  const deletion = await preview("mirror-remove", { name: "town", files: "delete" }, holder);
  expect(deletion).toMatchObject({ captures: 3, files: 1, bytes: bytes.length, canUndo: false });
  expect(effectsAt(owner, deletion)).toEqual(["loses-copy"]);

  const second = sampleFile({ name: "second", pages: 1 });
  await owner.upload("town", second);
  await holder.untilShown("town", second.urls[0]);
  await owner.place.ask("withdraw", { collection: "town", hash: second.sha256, erase: true });
  await holder.until("the file to be hidden", async () => !(await holder.shows("town", second.urls[0])));
  expect(effectsAt(holder, await preview("peer-remove", { nodeId: holder.id }))).toEqual(["closes town"]);
  const { id } = await holder.untilPending("town", { kind: "deletions" });
  const consent = await preview("mirror-consent", { name: "town", id }, holder);
  expect(consent).toMatchObject({ files: 1, bytes: second.bytes.length, canUndo: false });
  expect(await holder.stores(second)).toBe(true);
  // The plugin then runs it in the pod.
  const check = clientOf(holder).call("check-start", { collection: "town", url: page.address });
  await expect(check).rejects.toMatchObject({ code: "local-only" });

  const narrowed = { name: "town", holders: [] };
  expect(effectsAt(holder, await preview("collection-save", narrowed))).toEqual(["closes town"]);
  await owner.place.ask("collection-save", narrowed);
  await holder.until("the mirror to close", async () => !(await holder.shows("town", urls[1])));
});

test("a holder sees first what its own rules hide, and what a consent in advance erases", async () => {
  const { urls, sha256: hash } = await mirrored("own");
  const mirror = { name: "own", peer: owner.id, collection: "own" };
  const [exclude = ""] = urls;
  const dryRun = async (...options: string[]) =>
    (await run("mirror", "set", "own", ...options, "--dry-run", "--data", holder.place.dataDir)).stdout;
  expect(await dryRun("--exclude", exclude)).toContain("This hides 1 capture");
  expect(await dryRun("--access", "Private")).toContain("now lose access");
  await expect(preview("mirror-save", { ...mirror, collection: "other" }, holder)).rejects.toThrow("cannot change");
  const user = await holder.user();
  const save = (path: string, fields: Record<string, string>) => user.send("/peers", path, { name: "own", ...fields });
  expect(await save("/mirror/review", { bandwidth: "1Mi" })).toBe(303);
  expect([await save("/mirror/review", { exclude }), await holder.shows("own", exclude)]).toEqual([200, true]);
  expect([await save("/mirror", { exclude }), await holder.shows("own", exclude)]).toEqual([303, false]);
  expect(await save("/mirror/review", { exclude })).toBe(303);
  expect(shownBy(await preview("mirror-set", mirror, holder))).toEqual({});
  expect(shownBy(await preview("mirror-set", { ...mirror, rules: {} }, holder))).toEqual({ everyone: 1 });

  await owner.place.ask("collection-save", { name: "own", exclude: urls.slice(0, 2) });
  await holder.until("the page to be hidden", async () => !(await holder.shows("own", urls[1])));
  await owner.place.ask("collection-save", { name: "own", exclude: [] });
  const { id } = await holder.untilPending("own", { kind: "opening" });
  expect(shownBy(await preview("mirror-consent", { name: "own", id }, holder))).toEqual({ everyone: 1 });
  const decision = (await holder.place.ask("decision-list", {})).decisions.find(
    ({ kind }) => kind === "consent-opening",
  );
  expect(await user.send("/peers", "/_decisions/review", { id: decision?.id ?? "", choice: "accept" })).toBe(200);
  expect(shownBy(await preview("mirror-set", { ...mirror, rules: {} }, holder))).toEqual({});
  expect(shownBy(await preview("mirror-set", { ...mirror, rules: {}, consent: { opening: true } }, holder))).toEqual({
    everyone: 2,
  });

  await owner.api.withdraw(hash, "own");
  await holder.untilPending("own", { kind: "deletions" });
  const consenting = await preview("mirror-set", { ...mirror, consent: { deletions: true } }, holder);
  expect(consenting).toMatchObject({ files: 1, canUndo: false });
});

test("ending a recovery shows first that its files are withdrawn at the mirrors again", async () => {
  const { sha256: hash } = await mirrored("ended");
  const name = { name: "ended" };
  await owner.api.withdraw(hash, "ended");
  await holder.consent("ended", await holder.untilPending("ended", { kind: "deletions" }));
  await owner.place.ask("collection-recover", { ...name, files: [hash] });
  const { stdout } = await run("collection", "end-restore", "ended", "--dry-run", "--data", owner.place.dataDir);
  expect(stdout).toMatch(/withdrawn at the mirrors too: 1\..*erases it/s);
  const user = await owner.user();
  expect((await user.get("/restore")).text).toContain('action="/restore/end/review"');
  expect(await user.send("/peers", "/restore/end/review", name)).toBe(200);
  expect(await owner.place.ask("collection-restores", {})).toHaveLength(1);
  expect(await user.send("/peers", "/restore/end", name)).toBe(303);
  for (const operation of ["collection-end-restore", "collection-reopen"] as const)
    expect(await preview(operation, name)).toMatchObject({ notes: [], partners: [] });
});

test("ending a recovery does not say that a removed mirror has the files", async () => {
  const name = "left";
  const { sha256: hash } = await mirrored(name);
  await owner.api.withdraw(hash, name);
  await holder.consent(name, await holder.untilPending(name, { kind: "deletions" }));
  await owner.place.ask("collection-recover", { name, files: [hash] });
  const effects = async () => effectsAt(holder, await preview("collection-end-restore", { name }));
  expect(await effects()).toEqual(["erases left"]);
  await holder.place.command("mirror", "remove", name, "--delete-files");
  await owner.until("the copy map to drop the holder", async () => !(await effects()).includes("erases left"));
  expect(await effects()).toEqual(["unknown left"]);
  await owner.place.ask("collection-end-restore", { name });
});

test("accepting a withdrawal request is announced as final, also for a file in the trash", async () => {
  const file = sampleFile({ name: "requested", pages: 2 });
  const input = { collection: "default", hash: file.sha256 };
  for (const archive of [owner, holder]) await archive.upload("default", file);
  await owner.place.ask("withdraw", { ...input, reason: "court", askPeers: true, erase: true });
  const received = async () => (await holder.place.ask("withdrawal-request-list", {}))[0];
  const { request } = await holder.until("the request", received);
  const decision = { peer: owner.id, id: request.id, decision: "accept" } as const;
  const accepting = () => preview("withdrawal-request-decide", decision, holder);
  expect(await accepting()).toMatchObject({ captures: 2, files: 1, canUndo: false });
  await holder.place.ask("withdraw", { ...input, trash: true });
  const notes = [
    { code: "withdrawn-from", subject: "default" },
    { code: "erased-from-trash" },
    { code: "bytes-erased" },
  ];
  expect(await accepting()).toMatchObject({ notes, canUndo: false });
  await holder.place.ask("withdrawal-request-decide", decision);
  expect(await holder.place.ask("trash-list", {})).toEqual([]);
});

test("a dry run leaves the journal, the files and the audit log untouched", async () => {
  const { urls, sha256 } = await mirrored("dry");
  const { dataDir } = owner.place;
  await owner.place.ask("policy-add", { name: "all", suspend: true, schedule: "0 0 1 1 *" });
  const creation = { name: "rescue", capacity: 0, invite: [holder.id] };
  await owner.place.ask("campaign-create", { creation, seeds: ["https://rescue.invalid/"] });
  const invitation = await owner.place.ask("peer-invite", {});
  await owner.place.ask("policy-add", { name: "last", suspend: true, schedule: "0 0 1 1 *" });
  const files = dataFiles(dataDir);
  const state = async () => [
    // The campaign writes its reports in the background.
    (await readFile(files.journal, "utf8")).split("\n").filter((line) => !line.includes('"kind":"campaign-report"')),
    await readdir(files.blobs, { recursive: true }),
    await owner.place.ask("audit-list", {}),
  ];
  await owner.until("the audit entry", async () => (await readFile(files.journal, "utf8")).includes('"subject":"last'));
  const before = await state();
  vi.stubEnv("ARCHIVE_TOKEN", owner.node.token);
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const target of [
    ["--data", dataDir],
    ["--server", owner.node.webUrl ?? ""],
  ]) {
    for (const [text, ...command] of [
      ["This hides 3 captures.", "withdraw", sha256, "--erase", "--collection", "dry"],
      ["(dry): hides it too", "withdraw-page", urls[0] ?? "", "--collection", "dry", "--reason", "asked"],
      ["now lose access", "collection", "set", "dry", "--access", "Private", "--custodian", holder.id],
      ["(dry): closes its copy", "peer", "block", holder.id],
      ["can no longer connect", "peer", "remove", holder.id],
      ["This removes all.", "policy", "remove", "all"],
      ["stops crawling", "campaign", "uninvite", "rescue", holder.id],
      ["stops crawling", "campaign", "remove-seeds", "rescue", "rescue.invalid"],
      ["stops crawling", "campaign", "delete", "rescue"],
      ["This removes the invitation", "peer", "revoke", invitation.id],
    ]) {
      const { exitCode, stdout, stderr } = await run(...command, ...target, "--dry-run");
      expect([exitCode, stderr], command.join(" ")).toEqual([0, ""]);
      expect(stdout).toContain(text);
      expect(stdout).toContain("nothing was changed");
    }
    expect((await run("peer", "unblock", holder.id, ...target, "--dry-run")).exitCode).not.toBe(0);
  }
  await preview("collection-remove", { name: "dry", erase: true });
  const freeing = await run("free", sha256, "--collection", "dry", "--data", dataDir, "--dry-run");
  expect(freeing.stdout).toMatch(/This hides 3 captures.*promise to keep it/s);
  const pausing = preview("campaign-change", { name: "rescue", command: { action: "pause" } });
  await expect(pausing).rejects.toThrow("has no preview");
  await expect(preview("collection-add", { name: "new", access: "Public" })).rejects.toThrow("has no preview");
  expect(await state()).toEqual(before);
});

test("a preview refuses what the change would refuse, and names only what the caller may see", async () => {
  const refused = [
    ["withdraw", { collection: "default", hash: "0".repeat(64), erase: true }],
    ["withdraw-page", { collection: "default", address: "example.org", from: "20140231", reason: "asked" }],
    ["collection-save", { name: "default", access: "Private" }],
    ["collection-remove", { name: "default", erase: true }],
    ["peer-block", { nodeId: owner.id }],
    ["peer-remove", { nodeId: "d".repeat(64) }],
    ["mirror-remove", { name: "none" }],
    ["collection-lift", { name: "none" }],
    ["withdrawn-page-restore", { collection: "default", id: "0".repeat(16) }],
    ["trash-restore-file", { collection: "default", hash: "0".repeat(64) }],
    ["trash-restore-collection", { collection: "none" }],
    ["policy-remove", { name: "none" }],
    ["source-remove", { name: "none" }],
    ["watch-remove", { name: "none" }],
    ["peer-revoke", { id: "0".repeat(16) }],
    ["campaign-remove-seeds", { name: "none", seeds: ["a.invalid"] }],
    ["campaign-leave", { name: "none" }],
  ] as const;
  for (const [name, input] of refused) {
    const real = await clientOf(owner)
      .call(name, input)
      .catch((error: unknown) => error);
    expect(real, name).toBeInstanceOf(Error);
    await expect(preview(name, input), name).rejects.toThrow((real as Error).message);
  }
  const file = sampleFile({ name: "twice", pages: 1 });
  for (const name of ["mine", "secret"]) {
    await owner.place.ask("collection-add", { name, access: "Private" });
    await owner.upload(name, file);
  }
  const token = await owner.place.ask("token-create", {
    name: "one",
    role: "administrator",
    collection: "mine",
    days: 1,
  });
  const input = { collection: "mine", hash: file.sha256 };
  expect((await preview("withdraw", { ...input, erase: true })).notes).toContainEqual({
    code: "still-in",
    subject: "secret",
  });
  expect(JSON.stringify(await clientOf(owner, token).preview("withdraw", { ...input, erase: true }))).not.toContain(
    "secret",
  );
  const asking = clientOf(owner, token).preview("withdraw", { ...input, reason: "asked", askPeers: true, erase: true });
  await expect(asking).rejects.toMatchObject({ code: "role-too-low" });
});

test("a dry run fails on a stopped archive, and never names the change to a node that lacks the preview", async () => {
  await using folder = await tempDir("dry-run");
  const command = ["withdraw", "a".repeat(64), "--erase", "--data", folder.path, "--dry-run"];
  expect((await run(...command)).stderr).toContain("needs a running node");
  expect(await readdir(folder.path)).toEqual([]);
  const asked: unknown[] = [];
  await using earlier = createServer((request, response) => {
    asked.push(request.url);
    response
      .writeHead(404, { connection: "close" })
      .end(JSON.stringify({ code: "COMMAND_UNKNOWN", message: "unknown" }));
  });
  await new Promise<void>((resolve) => earlier.listen(socketFile(folder.path), resolve));
  const { exitCode, stderr } = await run(...command);
  expect([exitCode, asked]).toEqual([1, ["/withdraw.preview.strict"]]);
  expect(stderr).toContain("unknown");
});

test("forms ask before they hide or show something, and only then", async () => {
  await mirrored("asked");
  const user = await owner.user();
  const isPublic = async () => (await owner.place.ask("collection-show", { name: "asked" })).access === "Public";
  const save = (fields: Record<string, string>) =>
    user.send("/collection", "/collection", { name: "asked", ...fields });
  expect(await save({ do: "review", access: "Public", title: "Asked" })).toBe(303);
  expect([await save({ do: "review", access: "Private" }), await isPublic()]).toEqual([200, true]);
  expect([await save({ do: "save", access: "Private" }), await isPublic()]).toEqual([303, false]);
  expect([await save({ do: "review", access: "Public" }), await isPublic()]).toEqual([200, false]);
  expect(await user.send("/peers", "/peers/decide/review", { nodeId: holder.id, do: "block" })).toBe(200);
  expect(await user.send("/peers", "/peers/decide/review", { nodeId: owner.id, do: "block" })).toBe(400);
  expect(await (await holder.user()).send("/peers", "/mirror/remove/review", { name: "asked" })).toBe(200);
  expect((await holder.place.ask("mirror-show", { name: "asked" })).entry).toBeDefined();
  await owner.until(
    "the holder in the copy map",
    async () => (await owner.place.ask("copies-show", { collection: "asked" })).summary.holders === 2,
  );
  const { text } = await user.get("/collection/delete?name=asked");
  expect(text).toContain("closes its copy");
  expect(text).toMatch(/can be undone[^<]*erase it at once instead, that cannot be undone/);
});
