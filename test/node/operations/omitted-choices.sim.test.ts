/**
 * Every changing operation is called with only its required inputs. That must neither erase bytes nor show restricted
 * content. The tests share their archives, and run in order.
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import { OPERATIONS, type OperationName } from "../../../node/src/features/operations.ts";
import type { AnyOperation } from "../../../node/src/operations/operation.ts";
import { untilCopies } from "../../testkit/federation/adoption-steps.ts";
import { formGroup, GROUP, untilGroup, untilMember } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { simulatedArchive } from "../../testkit/federation/other-archives.ts";
import { pngImage } from "../../testkit/samples/png-image.ts";
import { Club } from "../../testkit/servers/club-sites.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { addPage, Guard, type Page, shownAt, storedAt, WORD } from "./guarded-archives.ts";

type Reasons = Partial<Record<OperationName, string>>;

const EXIST_TO_ERASE_OR_PUBLISH: Reasons = {
  "collection-lift": "lifts inherited restrictions",
  "collection-recover": "brings back a deleted collection or withdrawn files",
  "collection-reopen": "opens a closed collection",
  "copy-source-consent": "consents to an erasure or to wider access",
  "copy-source-overrule": "shows copies more widely than their source allows",
  "erase-page": "erases a page",
  "erasure-skip-holders": "lets an erasure go on",
  free: "erases a copy that peers keep",
  "group-free": "erases a copy that the group no longer needs",
  "mirror-consent": "consents to an erasure or to wider access",
  "replica-allow": "lets a replica serve although it may lack withdrawals",
  "trash-erase-collection": "erases from the trash",
  "trash-erase-file": "erases from the trash",
  "trash-restore-collection": "shows a deleted collection again",
  "trash-restore-file": "shows a deleted file again",
  "trial-keep": "publishes a trial",
  "withdrawn-page-restore": "shows a withdrawn page again",
};

const NEED_ANOTHER_SETTING: Reasons = {
  "crawl-retry-in-browser": "needs a browser",
  "folder-init": "needs a folder for backups or files, and only writes a marker into it",
  "site-use-browser": "needs a browser",
  "identity-import": "needs an empty archive, which has nothing to erase or show",
  "journal-accept": "needs a damaged journal without an intact copy",
  "unknown-files-dismiss": "needs files in a bucket, and a restore or a failover",
  "unknown-files-import": "needs files in a bucket, and a restore or a failover",
};

const [collection, timestamp, reason, space] = ["news", "20200101000000", "asked", 2 ** 30];
/** Nothing with this schedule runs by itself during the tests. */
const schedule = "0 0 1 7 *";
const cleanUp = new AsyncDisposableStack();
const guard = new Guard();
const call = guard.call.bind(guard);
let owner: MirrorArchive;
let partner: MirrorArchive;
let pages: Record<"open" | "withdrawn" | "excluded" | "embargoed" | "secret" | "trashed", Page>;
let folder: string;
let hosts = 0;

async function startHost(pageAt: Parameters<typeof startWebsite>[0]) {
  hosts += 1;
  const { url } = cleanUp.use(await startWebsite(pageAt, `127.0.9.${hosts}`));
  return `${url}/`;
}
const startGuardedSite = () =>
  startHost({
    "/": `<title>Members</title><p>${WORD} of site ${hosts}</p><a href="/more">more</a>`,
    "/more": "<p>More</p>",
  });
const startOpenSite = () => startHost({ "/": "<title>Welcome</title><p>Open to all</p>" });

const untilOver = (id: string) =>
  owner.until("the end of the run", async () => (await owner.place.ask("crawl-status", { id })).endedMs !== undefined);

/** Guards the page of a new trial, in its own collection and in the one that it is for. @returns its name */
async function guardTrial(url: string, start: () => Promise<unknown>): Promise<string> {
  const before = new Set(await storedAt(owner));
  await start();
  const { id = "", name } = await owner.until("the trial", async () => {
    const { trials } = await owner.place.ask("trial-list", { collection: "default" });
    return trials.find((trial) => trial.stage === "ready" && trial.start?.url === url);
  });
  const hash = await owner.until("its file", async () => (await storedAt(owner)).find((one) => !before.has(one)));
  guard.hide(owner, { collection: id, url, hash }, { collection: "default", url, hash });
  return name;
}

beforeAll(async () => {
  ({ owner, partner } = await MirrorArchive.startAll(cleanUp, "owner", "partner"));
  folder = cleanUp.use(await tempDir("omitted-choices")).path;
  const { all: destination } = cleanUp.use(await simulatedBucket()).secrets;
  const login = { issuer: `${cleanUp.use(await startWebsite({})).url}/`, clientId: "archive" };
  const backup = { destination, schedule };
  await owner.restart(() => owner.configure({ backup, login, allowInBrowser: { folders: [folder] } }));
  const custodians = [partner.id];
  const rules = { embargoSeconds: 365 * 86_400, exclude: ["https://excluded.example.org/page"], custodians };
  await owner.place.ask("collection-add", { name: collection, access: "Public", ...rules });
  await owner.place.ask("collection-add", { name: "staff", access: "Private", custodians });
  pages = {
    open: await addPage(owner, collection, "open"),
    withdrawn: await addPage(owner, collection, "withdrawn"),
    excluded: await addPage(owner, collection, "excluded"),
    embargoed: await addPage(owner, collection, "embargoed", "2026-12-01T00:00:00Z"),
    secret: await addPage(owner, "staff", "secret"),
    trashed: await addPage(owner, collection, "trashed"),
  };
  const { open: _, ...restricted } = pages;
  await owner.place.ask("withdraw-page", { collection, address: pages.withdrawn.url, reason });
  await owner.place.ask("withdraw", { collection, hash: pages.trashed.hash, trash: true });
  guard.hide(owner, ...Object.values(restricted));
  guard.hide(partner);
});
afterAll(() => cleanUp.disposeAsync());

/** Anonymous readers download no file of a collection that has restrictions. */
async function expectShown(at: MirrorArchive, page: Page, ways = ["replay", "cdx", "search"]): Promise<void> {
  expect(await shownAt(at, [page])).toEqual(ways.map((way) => `${way} ${page.url}`));
}

/** For a page that its owner shows, so that a search across archives finds it there. */
async function expectHiddenCopy(at: MirrorArchive, page: Page): Promise<void> {
  expect((await shownAt(at, [page])).filter((way) => !way.startsWith("search"))).toEqual([]);
}

test("the reader finds unrestricted pages in every way", async () => {
  await expectShown(owner, pages.open);
  await expectShown(owner, await addPage(owner, "default", "plain"), ["replay", "cdx", "search", "download"]);
});

test("collections", async () => {
  await call(owner, "collection-add", { name: "staff" }, { refusal: "exists already" });
  await call(owner, "collection-add", { name: "new" }, { refusal: "needed for a new collection" });
  await call(owner, "collection-save", { name: "newer" }, { refusal: "needed for a new collection" });
  for (const name of [collection, "staff"]) {
    await call(owner, "collection-save", { name });
    await call(owner, "collection-set", { name });
  }
  const name = "staff";
  await call(owner, "collection-describe", { name });
  await call(owner, "collection-image-save", { name, image: pngImage(2, 2).toString("base64") });
  await call(owner, "collection-image-remove", { name });
  await call(owner, "collection-admit", { name, peer: partner.id });
  for (const publicName of ["former", "present"]) await owner.place.ask("collection-set", { name, publicName });
  await call(owner, "collection-release-name", { name: "former" });
  await call(owner, "tag-save", { collection: name, url: pages.secret.url, tags: ["a"] }, { needs: ["url"] });
  await call(owner, "check-review", { collection: name, url: pages.secret.url, timestamp });
});

test("sites that have moved or were taken over", async () => {
  const [moved, taken, collection] = [new Club(0), new Club(1), "staff"];
  const [from, address] = [
    await startHost((path) => moved.page(path.slice(1))),
    await startHost((path) => taken.page(path.slice(1))),
  ];
  const sites = [from, address];
  await owner.place.ask("site-record-change", {
    collection,
    sites: sites.map((address) => ({ address, frequency: "weekly", networks: "private" })),
  });
  await world.pass("15s");
  const next = new Club(0);
  moved.fate = { movedTo: await startHost((path) => next.page(path.slice(1))) };
  taken.fate = "casino";
  await owner.place.ask("site-crawl", { collection, sites });
  await world.pass("15s");
  expect((await call(owner, "site-accept", { collection, sites: [from] })).sites).toHaveLength(1);
  await call(owner, "site-follow", { collection, sites: [from] });
  await call(owner, "site-ask-to-hide", { collection, address });
  await call(owner, "site-hide", { collection, address });
});

test("other archives and sources", async () => {
  const { url } = pages.withdrawn;
  const other = cleanUp.use(await simulatedArchive("wayback", [{ url, timestamp: "20190101000000", body: WORD }]));
  const id = "other";
  await call(owner, "other-archive-save", { id, protocol: "cdx", url: other.cdxUrl });
  await call(owner, "other-archive-set", { id, fields: {} });
  await call(
    owner,
    "other-archive-add",
    { url: other.cdxUrl, fields: { protocol: "cdx" } },
    { needs: ["fields.protocol"] },
  );
  const copy = await call(owner, "copy-start", { archive: id, url, collection });
  await call(owner, "copy-cancel", { id: copy.id });
  await call(owner, "other-archive-remove", { id });
  await call(owner, "source-add", { name: "scans", collection: "staff", from: { folder } });
  await owner.place.ask("source-add", { name: "shelf", collection: "staff", inPlace: true, from: { folder } });
  await call(owner, "collection-copy", { name: "staff", copy: false });
  await call(owner, "source-remove", { name: "shelf" });
});

test("users and settings", async () => {
  const token = { name: "ada", role: "reader", days: 1 } as const;
  await call(owner, "token-create", token);
  await call(owner, "token-revoke", { id: (await call(owner, "token-issue", token)).id });
  await call(owner, "login-end", { name: "ada" });
  await call(owner, "login-role-add", { role: "reader" }, { refusal: "either enter a group" });
  const { id } = await owner.place.ask("login-role-add", { role: "reader", group: "staff" });
  await call(owner, "login-role-remove", { id });
  await call(owner, "appearance-set", { fields: {} });
  await owner.place.ask("translation-set", { language: "fr", catalog: '{"layout.search": "Chercher"}' });
  await call(owner, "translation-set", { language: "fr" });
  await call(owner, "translation-remove", { language: "fr" });
  const name = "chat";
  await owner.place.ask("notification-save", { name, webhook: await startOpenSite() });
  await call(owner, "notification-save", { name });
  await owner.place.ask("watch-add", { name, query: WORD });
  await call(owner, "watch-add", { name }, { refusal: "exists already" });
  await call(owner, "watch-save", { name }, { refusal: "either a URL or a query" });
  await call(owner, "watch-remove", { name });
  await call(owner, "notification-remove", { name });
});

test("removals", async () => {
  for (const { hash } of [pages.open, pages.trashed])
    await call(owner, "withdraw", { collection, hash }, { refusal: "--trash" });
  await call(owner, "withdraw-page", { collection, address: pages.withdrawn.url, reason });
  await owner.place.ask("collection-add", { name: "old", access: "Public" });
  const old = await addPage(owner, "old", "old");
  await call(owner, "withdraw-page", { collection: "old", address: old.url, reason });
  guard.hide(owner, old);
  await call(owner, "collection-remove", { name: "old" });

  // The decision is required, and "accept" exists to erase.
  const { url } = await addPage(owner, "default", "shared");
  await addPage(partner, "default", "shared");
  await partner.place.ask("withdraw-page", { collection: "default", address: url, reason, askPeers: true });
  const { request } = await owner.until(
    "the request",
    async () => (await owner.place.ask("withdrawal-request-list", {}))[0],
  );
  await call(owner, "withdrawal-request-decide", { peer: partner.id, id: request.id, decision: "reject" });
});

test("crawls", async () => {
  const seed = await startGuardedSite();
  for (const name of ["crawl-create", "crawl-start"] as const)
    await call(owner, name, { seed }, { refusal: "name the collection" });
  await owner.place.ask("session-save", { name: "members", login: { exported: "id=1", site: seed } });
  await call(owner, "session-save", { name: "members" });
  await call(
    owner,
    "crawl-start",
    { seed, collection, session: "members" },
    { needs: ["collection", "session"], refusal: "private" },
  );
  const id = await owner.place.ask("crawl-start", {
    seed,
    collection: "staff",
    session: "members",
    scope: "Host",
    limits: { pages: 1 },
  });
  await owner.untilShown("staff", seed);
  const hash = (await owner.place.ask("file-list", { collection: "staff", limit: 1 })).files[0]?.hash ?? "";
  guard.hide(owner, { collection: "staff", url: seed, hash }, { collection: "default", url: seed, hash });
  await untilOver(id);
  await call(owner, "crawl-continue", { id });
  await owner.place.ask("crawl-schedule", { id, schedule });
  await call(owner, "crawl-pause", { id });
  await call(owner, "crawl-resume", { id });
  await call(owner, "crawl-edit", { id, seed, networks: "private" }, { needs: ["networks"] });
  await untilOver(id);
  await call(owner, "crawl-repeat", { id });
  await call(owner, "crawl-exclude", { id, patterns: [] });
  await call(owner, "crawl-schedule", { id });
  await untilOver(id);
  await call(owner, "crawl-retry", { id });
  await call(owner, "crawl-stop", { id });
  await untilOver(id);
  await call(owner, "crawl-to-sites", { id });
  await call(owner, "crawl-delete", { id });
  await call(owner, "session-remove", { name: "members" });
  const [, timestamp = ""] = (await owner.api.cdx(seed, "staff"))[0]?.split(" ") ?? [];
  await call(owner, "check-fetch", { collection: "staff", url: seed, timestamp, isPrivate: true });
});

test("a crawl on trial", async () => {
  const seed = await startGuardedSite();
  const id = await guardTrial(seed, () =>
    owner.place.ask("crawl-start", { seed, collection: "default", trial: true, schedule }),
  );
  await call(owner, "crawl-edit", { id, seed, networks: "private" }, { needs: ["networks"] });
  await call(owner, "crawl-repeat", { id });
  await call(owner, "crawl-schedule", { id });
  await call(owner, "crawl-resume", { id });
  await call(owner, "crawl-to-sites", { id }, { refusal: "keep its trial first" });
  await call(owner, "crawl-delete", { id }, { refusal: "keep or discard its trial first" });
});

test("a site on trial", async () => {
  const [address, collection] = [await startGuardedSite(), "default"];
  const [sites, { host }] = [[address], new URL(address)];
  const record = { address, title: "Members", frequency: "daily", networks: "private" } as const;
  const describe = () => owner.place.ask("site-record-change", { collection, sites: [record], trial: true });
  await guardTrial(address, describe);
  await call(owner, "site-record-change", { collection, sites: [{ address }] });
  await call(owner, "site-import", { collection, file: btoa(`URL\n${address}\n`) });
  await call(owner, "site-set", { collection, host, note: {} });
  for (const name of ["site-save", "site-reset", "site-remove"] as const) {
    await owner.place.ask("site-set", { collection, host, note: { title: "Members" } });
    await call(owner, name, { collection, host });
  }
  await guardTrial(address, () => call(owner, "trial-start", { collection, names: sites }));
  expect(await call(owner, "trial-discard", { collection, names: sites })).toMatchObject({ done: [host] });
  await call(owner, "site-crawl", { collection, sites });
  await call(owner, "site-stop", { collection, sites });
  const to = `${address}new/`;
  await call(owner, "site-change-address", { collection, address, to });
  await call(owner, "site-record-remove", { collection, addresses: [to] });
});

test("backups and upkeep", async () => {
  await call(owner, "backup-start", {});
  await call(owner, "backup-drill", {});
  await call(owner, "backup-cancel", {});
  await call(owner, "restore-start", {});
  await call(owner, "restore-cancel", {});
  await call(owner, "identity-export", {});
  await call(owner, "journal-repair", {});
  await call(owner, "primary-confirm", {});
  await call(owner, "warning-dismiss", { code: "restore-in-doubt" });
});

test("mirrors", async () => {
  const { open: _, trashed: __, ...restricted } = pages;
  guard.hide(partner, ...Object.values(restricted));
  const mirrorOf = (name: string) => ({ name, peer: owner.id, collection: name });
  await call(partner, "mirror-add", mirrorOf(collection));
  await call(partner, "mirror-save", mirrorOf("staff"));
  await call(partner, "mirror-set", mirrorOf("staff"));
  for (const { hash } of Object.values(restricted))
    await partner.until("the copy", () => partner.place.storedFile(hash).catch(() => false));
  await expectShown(partner, pages.open);
  await call(owner, "copies-verify", { collection });
  await call(owner, "collection-restore", { address: partner.node.url });
  const late = await addPage(owner, collection, "late");
  await partner.untilShown(collection, late.url);
  await owner.place.ask("withdraw", { collection, hash: late.hash, trash: true });
  const { id } = await partner.untilPending(collection, { kind: "deletions" });
  for (const at of [owner, partner]) guard.hide(at, late);
  await call(partner, "mirror-decline", { name: collection, id });
  await call(owner, "copies-fetch", { collection, hash: late.hash });
  await call(owner, "collection-end-restore", { name: collection });
  await call(partner, "mirror-remove", { name: collection });
});

test.each(["mirror-save", "mirror-set"] as const)("%s and the holder's own rules", async (operation) => {
  const name = operation;
  await owner.place.ask("collection-add", { name, access: "Public" });
  const [page, other] = [await addPage(owner, name, name), await addPage(owner, name, `beside-${name}`)];
  await partner.addMirror(name, owner, { rules: { exclude: [page.url] } });
  await partner.untilShown(name, other.url);
  await expectHiddenCopy(partner, page);
  await call(partner, operation, { name, peer: owner.id, collection: name });
  await expectHiddenCopy(partner, page);
});

test("policies", async () => {
  const [name, needs] = ["all", ["intervalSeconds"]];
  await call(partner, "policy-add", { name, intervalSeconds: 60 }, { needs });
  await call(partner, "policy-create", { name, intervalSeconds: 60 }, { needs });
  await call(partner, "policy-save", { name, intervalSeconds: 60 }, { needs });
  await call(partner, "policy-set", { name, fields: {} });
  const copied = await addPage(owner, "default", "copied");
  await partner.untilShown("default", copied.url);
  await owner.place.ask("withdraw", { collection: "default", hash: copied.hash, trash: true });
  const { id } = await partner.until(
    "the deletion",
    async () => (await partner.place.ask("copy-source-list", {})).flatMap(({ pending }) => pending)[0],
  );
  guard.hide(partner, copied);
  await call(partner, "copy-source-decline", { collection: "default", source: owner.id, id });
  await call(partner, "policy-remove", { name });
});

test("campaigns", async () => {
  const [name, seeds, more] = ["rescue", [await startGuardedSite()], [await startOpenSite()]];
  await call(owner, "campaign-create", { creation: {}, seeds: more }, { refusal: "name the collection" });
  await owner.place.ask("campaign-create", { creation: { name, collection: "staff", invite: [partner.id] }, seeds });
  await call(partner, "campaign-accept", { peer: owner.id, campaign: name, acceptance: {} });
  await call(owner, "campaign-set", { name, options: {} });
  await call(owner, "campaign-add-seeds", { name, seeds: more });
  await partner.until("the seed", async () => (await partner.place.ask("campaign-show", { name })).pending);
  await call(partner, "campaign-approve", { name });
  await call(partner, "campaign-set-terms", { name, terms: {} });
  await call(owner, "campaign-change", { name, command: { action: "stop" } });
  await call(owner, "campaign-remove-seeds", { name, seeds });
  await call(partner, "campaign-leave", { name });
  await call(owner, "campaign-delete", { name });
});

test("peers", async () => {
  const nodeId = partner.id;
  await call(owner, "relay-on", {});
  await call(owner, "relay-save", { enabled: true });
  await call(owner, "relay-off", {});
  await call(owner, "peer-set", { nodeId, fields: {} });
  await call(owner, "peer-save", { nodeId, addresses: [partner.node.url] });
  await call(owner, "peer-block", { nodeId });
  await call(owner, "peer-unblock", { nodeId });
  await call(owner, "peer-approve", { nodeId });
  await call(owner, "peer-remove", { nodeId });
  await call(owner, "peer-add", { endpoint: partner.node.url }, { refusal: nodeId });
  await call(owner, "peer-revoke", { id: (await call(owner, "peer-invite", {})).id });
  await call(partner, "peer-accept", { text: (await call(owner, "invitation-create", {})).text });
});

test("nothing is erased or shown later, or after a restart", async () => {
  await world.skip("1d", "5s");
  for (const archive of [owner, partner]) await archive.restart();
  await guard.check("a day and a restart");
  await expectShown(owner, pages.open);
});

test("the mirror of a lost owner", async () => {
  guard.forget(owner);
  await owner.stop();
  await call(partner, "mirror-adopt", { name: "staff" });
  guard.forget(partner);
  await partner.stop();
});

test("groups", async () => {
  const { town, city, museum } = await MirrorArchive.startApart(cleanUp, ["town", "city", "museum"]);
  const name = GROUP;
  await town.place.ask("collection-add", { name: "vault", access: "Private" });
  const page = await addPage(town, "vault", "vault");
  const mirror = `vault-${town.id.slice(0, 8)}`;
  for (const at of [town, city, museum]) guard.hide(at, page, { ...page, collection: mirror });

  await call(town, "group-create", { name, space });
  for (const at of [city, museum])
    await call(at, "group-join", { invitation: (await call(town, "group-invite", { name })).text, space });
  await untilMember(city, museum, { health: "connected" });
  await call(city, "group-approve", { name, member: museum.id });
  await town.place.ask("collection-set", { name: "vault", fields: { group: name, minCopies: "3" } });
  await untilCopies(town, "vault", 3);
  await call(city, "group-set", { name });
  await call(city, "group-save", { name, space });
  await call(city, "group-leave", { name, collections: "Keep" });
  await call(city, "group-stay", { name });
  await call(town, "group-coordinator", { name, member: museum.id });
  await untilGroup(city, { coordinator: museum.id });

  const handover = { name, collection: "vault", member: city.id };
  await call(town, "group-hand-over", handover);
  await call(town, "group-cancel-handover", { name, collection: "vault" });
  await town.place.ask("group-hand-over", handover);
  await untilGroup(city, { handovers: [{ state: "offered" }] });
  await call(city, "group-accept", { name, mirror });
  await museum.consent(mirror, await museum.untilPending(mirror, { kind: "handover" }));
  await world.pass("10s");

  guard.forget(city);
  await city.stop();
  await untilMember(museum, city, { health: "away" });
  await world.skip("8d");
  await call(museum, "group-adopt", { name, member: city.id });
  await world.pass("10s");
  await call(town, "group-confirm-adoption", { name, member: city.id, adopter: museum.id }, { needs: ["adopter"] });
  await call(museum, "group-unapprove", { name, member: town.id });
  await call(museum, "group-remove-member", { name, member: town.id });
  await call(town, "group-remove", { name });
  await world.pass("10s");
  await guard.check("leaving the group");
  for (const at of [town, museum]) guard.forget(at);
});

test("group-save and the copies that a member hides", async () => {
  const { library, school } = await MirrorArchive.startApart(cleanUp, ["library", "school"]);
  await formGroup([library, school]);
  await library.place.ask("collection-add", { name: collection, access: "Public" });
  const page = { ...(await addPage(library, collection, "kept")), collection: `news-${library.id.slice(0, 8)}` };
  await library.place.ask("collection-set", { name: collection, fields: { group: GROUP, minCopies: "2" } });
  await school.untilShown(page.collection, page.url);
  await school.place.ask("group-set", { name: GROUP, show: "Hidden" });
  await school.untilShown(page.collection, page.url, false);
  await expectHiddenCopy(school, page);
  await call(school, "group-save", { name: GROUP, space });
  await world.pass("5s");
  await expectHiddenCopy(school, page);
});

test("every changing operation was called, or is listed", () => {
  const changing = Object.entries<AnyOperation>(OPERATIONS).filter(([, { audit }]) => audit !== "read-only");
  const covered = [...guard.called, ...Object.keys(EXIST_TO_ERASE_OR_PUBLISH), ...Object.keys(NEED_ANOTHER_SETTING)];
  expect(covered.toSorted()).toEqual(changing.map(([name]) => name).toSorted());
});
