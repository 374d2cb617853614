/** A job for each operation and each preview, in an order in which each finds what it needs. */
import { PREVIEW_SUFFIX } from "../../../node/src/contract/operation-calls.ts";
import { OPERATIONS, type OperationInput, type OperationName } from "../../../node/src/features/operations.ts";
import type { AnyOperation } from "../../../node/src/operations/operation.ts";
import { pngImage } from "../../testkit/samples/png-image.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import {
  collection,
  HOME,
  HOST,
  SMALL_COLLECTION,
  smallFile,
  stockHash,
  TIMESTAMP,
  TO_WITHDRAW,
  WORD,
} from "./fixed-content.ts";
import type { Job } from "./job.ts";
import { startOn } from "./load.ts";
import { LARGEST_HOST, wordAt } from "./stock.ts";
import { Subject } from "./subject.ts";

type Input<N extends OperationName> = OperationInput<N> | ((subject: Subject) => OperationInput<N>);

interface Options extends Pick<Job, "exempt" | "prepare"> {
  /** Tells several jobs of one operation apart. */
  readonly of?: string;
  /** Waits for the work that the operation starts. */
  readonly finish?: (subject: Subject) => Promise<unknown>;
}

/** The preview, if the operation has one, and the operation. */
function job<N extends OperationName>(name: N, input: Input<N>, { of, finish, ...more }: Options = {}): readonly Job[] {
  const { audit, preview } = OPERATIONS[name] as AnyOperation;
  const inputIn = (subject: Subject) => (typeof input === "function" ? input(subject) : input) as OperationInput<N>;
  const named = (covers: string) => ({ name: of === undefined ? covers : `${covers}: ${of}`, covers });
  const run = async (subject: Subject): Promise<void> => {
    await subject.call(name, inputIn(subject));
    await finish?.(subject);
  };
  const main = { ...named(name), run, isChange: audit !== "read-only", ...more };
  if (preview === undefined) return [main];
  const { prepare: _prepare, ...prepared } = main;
  return [
    { ...named(name + PREVIEW_SUFFIX), run: (subject) => subject.preview(name, inputIn(subject)), ...more },
    prepared,
  ];
}

/** An operation that opens a download, with the one that reads its parts. */
function download<N extends OperationName>(name: N, input: Input<N>, options: Options = {}): readonly Job[] {
  const finish = async (subject: Subject): Promise<void> => {
    while ((await subject.call("export-read", { id: subject.last(name) as string })) !== null);
  };
  return job(name, input, { ...options, finish });
}

const settledUntil = (subject: Subject, what: string, holds: () => Promise<boolean>) =>
  waitUntil(what, async () => (await holds()) || subject.settle().then(() => false), { deadlineMs: 120_000 });

const name = "sample";
const reason = "Privacy";
const at = { collection, url: HOME };
const WHOLE = { exempt: "a whole export" };
const FIXITY = { exempt: "fixity" };
const listed = { finish: (subject: Subject) => subject.sitesListed() };
const searchFor = (q: string) => ({ q, limit: 10, offset: 0, scope: "local", collapse: "similar" }) as const;

const READING: readonly Job[] = [
  job("search", searchFor(WORD)),
  job("search", searchFor(`${WORD} site:${HOST}`), { of: "in a small site" }),
  job("search", searchFor(`${WORD} ${wordAt(0)}`), { of: "a rare and a frequent word" }),
  job("search", searchFor(wordAt(0)), { of: "a frequent word", exempt: "counts all matches" }),
  job("search", searchFor(LARGEST_HOST), { of: "a large host", exempt: "counts all matches" }),
  job("cite", at),
  job("cite-verify", (subject) => ({ link: subject.last("cite").link })),
  job("evidence-show", at),
  job("site-list", { collection, offset: 0, limit: 20 }),
  job("site-list", { collection, offset: 0, limit: 20, q: "ferns" }, { of: "by a word" }),
  job("site-list", { collection, offset: 0, limit: 20, sort: "captures", year: 2012 }, { of: "of a year, by size" }),
  job("site-list", { collection: SMALL_COLLECTION, offset: 0, limit: 20 }, { of: "a small collection" }),
  job("file-list", { collection, limit: 50 }),
  job("hollow-revisit-list", { collection }),
  job("omission-list", { collection, limit: 50 }),
  download("export-range", { collection, rows: "captures", site: HOST }, { of: "a small site" }),
  download("export-range", { collection, rows: "texts", site: HOST }, { of: "texts of a small site" }),
  download("export-range", { collection, rows: "captures", from: "2019", to: "2021" }, { of: "a period" }),
  download("export-start", { rows: "captures", collections: [collection], q: WORD }, { of: "a search" }),
  download("export-start", { rows: "captures", collections: [SMALL_COLLECTION] }, { of: "a small collection" }),
  download("wacz-start", { collection, site: HOST }, { of: "a small site" }),
  download("wacz-start", { collection, from: "2019", to: "2021" }, { of: "a period" }),
  download("site-dublin-core", { collection }, WHOLE),
  job("watch-add", { name, url: HOME }),
  job("watch-check", { name }),
  job("watch-save", { name: "word", query: WORD }),
  job("watch-check", { name: "word" }, { of: "a search" }),
  job("watch-save", { name: "host", url: `https://${LARGEST_HOST}/` }, { of: "a page with many captures" }),
  job("watch-show", { name }),
].flat();

const CURATING: readonly Job[] = [
  job("appearance-set", { fields: { accentColor: "#224466" } }),
  job("translation-set", { language: "fr", name: "Archives", catalog: "{}" }),
  job("translation-export", { language: "fr" }),
  job("translation-remove", { language: "fr" }),
  job("collection-show", { name: collection }),
  job("collection-inherited", { name: collection }),
  job("collection-describe", { name: collection, title: "University" }),
  job("collection-image-save", { name: collection, image: pngImage(8, 8).toString("base64") }),
  job("collection-image-remove", { name: collection }),
  job("collection-set", { name: collection, featured: true }),
  job("collection-set", { name: collection, publicName: "campus" }, { of: "public name" }),
  job("collection-set", { name: collection, publicName: "" }, { of: "no public name" }),
  job("collection-release-name", { name: "campus" }),
  job(
    "collection-save",
    { name: collection, access: "Public", exclude: [`${HOME}page-9`] },
    { of: "an exclusion", ...listed },
  ),
  job("collection-save", { name: collection, access: "Public", exclude: [] }, { of: "no exclusion", ...listed }),
  job("collection-set", { name: collection, access: "Private" }, { of: "private", ...listed }),
  job("collection-set", { name: collection, access: "Public" }, { of: "public", ...listed }),
  job("tag-save", { ...at, tags: ["botany"] }),
  job("tag-save", { collection, file: stockHash(1), tags: ["first"] }, { of: "a file" }),
  job("tag-show", at),
  job("check-review", { ...at, timestamp: TIMESTAMP, verdict: "good" }),
  job(
    "site-save",
    { collection, host: LARGEST_HOST, title: "Campus" },
    { of: "the first record of a large host", ...listed },
  ),
  job("site-save", { collection, host: LARGEST_HOST, title: "University" }, listed),
  job("site-set", { collection, host: HOST, note: { featured: true } }, listed),
  job("site-reset", { collection, host: HOST }, listed),
  job(
    "site-remove",
    { collection, host: HOST },
    { prepare: (subject) => subject.call("site-save", { collection, host: HOST, title: "Ferns" }), ...listed },
  ),
  job("withdrawn-page-preview", { collection, address: `${HOME}*` }),
  job("withdrawn-page-list", { collection }),
  job("takedown-record", (subject) => ({ collection, id: subject.last("withdraw-page").id })),
  job("withdrawn-page-restore", (subject) => ({ collection, id: subject.last("withdraw-page").id }), listed),
  job("withdraw-page", { collection, address: TO_WITHDRAW, reason }, listed),
  job("erasure-list", { collection }),
  job("erasure-show", (subject) => ({ collection, id: subject.last("erase-page").id })),
  job("withdraw", { collection, hash: stockHash(3), reason, trash: true }, { of: "a crawl's file", ...listed }),
  job("trash-restore-file", { collection, hash: stockHash(3) }, listed),
  job("withdraw", { collection, hash: stockHash(4), reason, trash: true }, listed),
  job("trash-erase-file", { collection, hash: stockHash(4) }),
  job("withdraw", { collection, hash: stockHash(5), reason, trash: true }, { of: "another", ...listed }),
  job("collection-add", { name: "drafts", access: "Private" }),
  job(
    "collection-remove",
    { name: "drafts", trash: true },
    { prepare: (subject) => subject.add(smallFile("draft"), "drafts") },
  ),
  job("trash-restore-collection", { collection: "drafts" }),
  job(
    "trash-erase-collection",
    { collection: "drafts" },
    { prepare: (subject) => subject.call("collection-remove", { name: "drafts", trash: true }) },
  ),
].flat();

function collecting(site: string): readonly Job[] {
  const [seed, sites] = [`${site}/`, [`${site}/`]];
  const crawl = (subject: Subject) => ({ id: subject.last("crawl-create").id });
  const ended = {
    finish: (subject: Subject) =>
      settledUntil(
        subject,
        "the crawls",
        async () => !/"state":"(running|waiting)"/.test(JSON.stringify(await subject.call("crawl-list", {}))),
      ),
  };
  const check = (subject: Subject) => ({ id: subject.last("coverage-start") });
  const record = { address: seed, frequency: "never", networks: "private" } as const;
  const file = Buffer.from(`address,frequency\n${HOME},never\nhttps://${LARGEST_HOST}/,never\n`).toString("base64");
  const onTrial = (subject: Subject) => ({ collection, names: [subject.last("crawl-start")] });
  const tryOut = (path: string) => ({
    prepare: async (subject: Subject) => {
      await subject.call("crawl-start", { seed: `${site}/${path}/`, collection, delayMs: 0, trial: true });
      await ended.finish(subject);
    },
  });
  return [
    job("session-save", { name, login: { exported: "id=1", site } }),
    job("session-show", { name }),
    job("session-remove", { name }),
    job("crawl-create", { seed, collection, delayMs: 0 }, ended),
    job("crawl-status", crawl),
    job("crawl-omissions", crawl),
    job("crawl-repeat", (subject) => ({ ...crawl(subject), onlyChanges: true }), ended),
    job("crawl-edit", (subject) => ({ ...crawl(subject), seed, collection, delayMs: 0, title: "Club" })),
    job("crawl-exclude", (subject) => ({ ...crawl(subject), patterns: ["calendar"] })),
    job("crawl-schedule", (subject) => ({ ...crawl(subject), schedule: "0 0 29 2 *" })),
    job("crawl-pause", crawl),
    job("crawl-resume", crawl),
    job("crawl-start", { seed: `${site}/news/`, collection, delayMs: 0 }, ended),
    job("crawl-to-sites", (subject) => ({ id: subject.last("crawl-start"), frequency: "never" })),
    job("crawl-start", { seed: `${site}/events/`, collection, delayMs: 0 }, { of: "another", ...ended }),
    job("crawl-delete", (subject) => ({ id: subject.last("crawl-start") })),
    job("trial-keep", onTrial, tryOut("kept")),
    job("trial-discard", onTrial, tryOut("discarded")),
    job("trial-list", { collection }),
    job("site-import-plan", { collection, file }),
    job("site-import", { collection, file }),
    job("site-record-change", { collection, sites: [record] }),
    job(
      "site-crawl",
      { collection, sites },
      {
        finish: (subject) =>
          settledUntil(
            subject,
            "the site",
            async () => !JSON.stringify(await subject.call("site-running", {})).includes(site),
          ),
      },
    ),
    job("site-state", { collection, address: `https://${LARGEST_HOST}/` }),
    job("site-record-list", { collection }),
    job("site-table", { collection, limit: 20 }),
    job("site-report", { collection, from: "2026-01-01" }),
    download("site-report-csv", { collection, from: "2026-01-01" }),
    download("site-export", { collection }, WHOLE),
    job("site-accept", { collection, sites }),
    job("site-stop", { collection, sites }),
    job("site-change-address", { collection, address: seed, to: `${site}/moved/` }),
    job("site-record-remove", { collection, addresses: [HOME] }),
    job(
      "coverage-start",
      { list: `${HOME}\nhttps://${LARGEST_HOST}/`, scope: "local" },
      { finish: (subject) => subject.settle() },
    ),
    job("coverage-status", check),
    job("coverage-sites", (subject) => ({ ...check(subject), offset: 0 })),
    job("coverage-stop", check),
    job("campaign-create", { creation: { name, collection, capacity: 0 }, seeds: sites }),
    job("campaign-add-seeds", { name, seeds: [`${site}/more/`] }),
    job("campaign-remove-seeds", { name, seeds: [`${site}/more/`] }),
    job("campaign-set", { name, options: { depth: 1 } }),
    job("campaign-change", { name, command: { action: "pause" } }).slice(-1),
    job("campaign-show", { name }),
    job("campaign-sites", { name, query: { limit: 20 } }),
    job("campaign-omissions", { name }),
    download("campaign-seeds", { name, isPending: false }),
    job("source-add", { name, collection, from: { urls: [`${site}/source.warc`] } }),
    job("source-show", { name }),
    job("source-check", { name }),
    job("source-remove", { name }),
    job("other-archive-save", { id: name, protocol: "memento", url: seed }),
    job("other-archive-set", { id: name, fields: { name: "Club" } }),
    job("other-archive-show", { id: name }),
    job("other-archive-check", { id: name }),
    job("other-archive-remove", { id: name }),
    job("other-archive-add", { url: seed, fields: { protocol: "memento", suspend: "true" } }),
  ].flat();
}

function partnerOf({ partner }: Subject): Subject {
  if (partner === undefined) throw new Error("needs the partner");
  return partner;
}

async function startPartner(subject: Subject): Promise<void> {
  const folder = `${subject.folder}-partner`;
  // TLS compares its certificate with the real time.
  await (await startOn(folder)).stop();
  const partner = new Subject(folder, {}, subject.aheadMs);
  await partner.start();
  subject.partner = partner;
  await partner.call("collection-add", { name: "town", access: "Public" });
  await partner.add(smallFile("town"), "town");
  await partner.call("peer-add", { endpoint: subject.node.url, nodeId: subject.node.nodeId });
}

const peer = (subject: Subject) => ({ nodeId: partnerOf(subject).node.nodeId });
const mirror = (subject: Subject) => ({ name: "town", peer: peer(subject).nodeId, collection: "town" });
const shows = (subject: Subject, within: string, url: string) => async () =>
  (await subject.api.cdx(url, within).catch(() => [])).length > 0;

/** The partner mirrors the sites of the large collection that the jobs use. */
async function beMirrored(subject: Subject): Promise<void> {
  const partner = partnerOf(subject);
  const sites = [HOST, "later.example"];
  await partner.call("mirror-add", { name: "ferns", peer: subject.node.nodeId, collection, sites });
  await settledUntil(subject, "the partner's mirror", shows(partner, "ferns", HOME));
}

const searchAsPartner = (subject: Subject) =>
  partnerOf(subject).call("search", { ...searchFor(WORD), scope: "federation" });

const untilPartnersStopAsking = (subject: Subject) => subject.skipRounds(11);

async function fetchSummaries(subject: Subject): Promise<void> {
  // The partner asks for the inventory only once it has the profile.
  await searchAsPartner(subject);
  await subject.settle();
  await searchAsPartner(subject);
  await untilPartnersStopAsking(subject);
}

const FEDERATING: readonly Job[] = [
  job("peer-add", (subject) => ({ endpoint: partnerOf(subject).node.url, ...peer(subject) }), {
    prepare: startPartner,
  }),
  job("peer-show", peer),
  job("peer-check", (subject) => ({ subject: peer(subject).nodeId })),
  job("peer-set", (subject) => ({ ...peer(subject), fields: { name: "Town" } })),
  job("mirror-offers", (subject) => ({ peer: peer(subject).nodeId })),
  job("mirror-add", mirror, {
    finish: (subject) => settledUntil(subject, "the mirror", shows(subject, "town", "https://town.example/")),
  }),
  job("mirror-show", { name: "town" }),
  job("mirror-set", (subject) => ({ ...mirror(subject), bandwidth: 10_000_000 })),
  job("mirror-save", mirror),
  {
    name: "a partner begins to mirror two small sites",
    run: beMirrored,
    isChange: true,
    exempt: "the first pass over all files",
  },
  {
    name: "a file for the partner's mirror",
    run: async (subject: Subject) => {
      await subject.add(smallFile("later"));
      await settledUntil(subject, "the copy", shows(partnerOf(subject), "ferns", "https://later.example/"));
    },
    isChange: true,
  },
  { name: "the first summaries of the index for a partner", run: fetchSummaries },
  {
    name: "the summaries for a partner after a new file",
    prepare: (subject: Subject) => subject.add(smallFile("guild")),
    run: fetchSummaries,
  },
  { name: "a partner's search", run: searchAsPartner },
  job("search", { ...searchFor(WORD), scope: "federation" }, { of: "with a partner" }),
  // Later jobs change the index, and would otherwise be charged for new summaries.
  {
    name: "partners ask for summaries for 15 minutes after a search",
    run: untilPartnersStopAsking,
  },
  job("collection-holders", { name: collection }),
  job("copies-show", { collection }),
  job("copies-at-risk", { collection, limit: 50 }),
  download("copies-report", { collection, format: "csv" }, WHOLE),
  job("copies-verify", { collection: SMALL_COLLECTION }),
  job("policy-add", { name, include: ["town"], intervalSeconds: 300 }),
  job("policy-set", { name, fields: { priority: "1" } }),
  job("policy-save", { name, include: [collection], intervalSeconds: 300 }),
  job("policy-show", { name }),
  job("policy-create", { name: "second", include: [SMALL_COLLECTION], intervalSeconds: 300 }),
  job("policy-remove", { name: "second" }),
  job("relay-on", {}),
  job("relay-off", {}),
  job("relay-save", { enabled: false }),
  job("peer-invite", { name: "City" }),
  job("invitation-create", { name: "County" }),
  job("peer-revoke", (subject) => ({ id: subject.last("peer-invite").id })),
  job("group-create", { name, space: 1e9 }),
  job("group-set", { name, space: 2e9 }),
  job("group-save", { name, space: 1e9 }),
  job("group-invite", { name }),
  job("group-show", { name }),
  job("group-what-if", (subject) => ({ name, member: subject.node.nodeId })),
].flat();

const operating = (site: string): readonly Job[] =>
  [
    job("token-create", { name, role: "reader", days: 30 }),
    job("token-issue", { name: "second", role: "reader", days: 30 }),
    job("token-show", (subject) => ({ id: subject.last("token-issue").id })),
    job("token-revoke", (subject) => ({ id: subject.last("token-issue").id })),
    job("login-end", { name }),
    job("notification-save", { name, webhook: `${site}/` }),
    job("notification-show", { name }),
    job("notification-test", { name }),
    job("warning-dismiss", { code: "restore-in-doubt" }),
    job("identity-export", {}),
    job("journal-check", {}, FIXITY),
    job("backup-write-lists", {}, WHOLE),
  ].flat();

/** They remove what pages show, so they come last. */
export const REMOVALS: readonly Job[] = [
  job("watch-remove", { name }),
  job("notification-remove", { name }),
  job("coverage-repeat", (subject) => ({ id: subject.last("coverage-start") }), {
    prepare: (subject) => subject.call("coverage-start", { list: HOME, scope: "local" }),
  }),
  job("coverage-remove", (subject) => ({ id: subject.last("coverage-repeat") as never })),
  job("campaign-delete", { name }),
  job("group-leave", { name, collections: "Keep" }),
  job("group-remove", { name }),
  job("mirror-remove", { name: "town", files: "delete" }),
  job("peer-block", peer),
  job("peer-unblock", peer),
  job("peer-approve", peer),
  job("peer-save", (subject) => ({ ...peer(subject), addresses: [partnerOf(subject).node.url] })),
  job("peer-remove", peer),
  job("verify", {}, FIXITY),
].flat();

/** Operations without a job, by the reason. */
export const UNMEASURED_OPERATIONS: Readonly<Record<string, readonly OperationName[]>> = {
  "measured with the operation that opens the download": [
    "export-read",
    "wacz-read",
    "copies-report-read",
    "campaign-seeds-read",
  ],
  "backups and restores, which the benches `old-archive` and `restore` measure": [
    "backup-start",
    "backup-cancel",
    "backup-list",
    "backup-status",
    "backup-drill-status",
    "backup-drill",
    "folder-init",
    "restore-start",
    "restore-cancel",
    "unknown-files-import",
    "unknown-files-dismiss",
  ],
  "rare: follows a loss, damage or a failover": [
    "journal-repair",
    "journal-accept",
    "primary-confirm",
    "replica-allow",
    "identity-import",
    "collection-restore",
    "collection-recover",
    "collection-end-restore",
    "collection-reopen",
    "collection-lift",
    "copies-fetch",
    "mirror-adopt",
    "group-adopt",
    "group-confirm-adoption",
  ],
  "needs a site that was taken over, and then withdraws like `withdraw-page`": ["site-hide", "site-ask-to-hide"],
  "copies a whole collection": ["collection-copy"],
  "needs a browser": ["check-start", "check-status", "check-fetch", "crawl-retry-in-browser", "site-use-browser"],
  "needs another service": [
    "copy-start",
    "copy-show",
    "copy-cancel",
    "source-account",
    "login-role-add",
    "login-role-show",
    "login-role-remove",
  ],
  "steers a crawl like those that are measured": [
    "crawl-stop",
    "crawl-continue",
    "crawl-retry",
    "site-follow",
    "trial-start",
  ],
  "needs a partner's request or consent": [
    "peer-accept",
    "collection-admit",
    "free",
    "mirror-consent",
    "mirror-decline",
    "withdrawal-request-decide",
    "erasure-skip-holders",
    "campaign-offered-seeds",
    "campaign-accept",
    "campaign-approve",
    "campaign-set-terms",
    "campaign-leave",
  ],
  "needs further members, as in the bench `group`": [
    "group-inspect",
    "group-join",
    "group-approve",
    "group-unapprove",
    "group-remove-member",
    "group-coordinator",
    "group-free",
    "group-hand-over",
    "group-cancel-handover",
    "group-accept",
    "group-stay",
  ],
};

/** Those that change nothing and need no input get their job from the registry. @param site - a website for crawls */
export function operationJobs(site: string): readonly Job[] {
  const written = [...READING, ...CURATING, ...collecting(site), ...FEDERATING, ...operating(site)];
  const known = new Set([
    ...[...written, ...REMOVALS].map(({ covers }) => covers),
    ...Object.values(UNMEASURED_OPERATIONS).flat(),
  ]);
  const lists = Object.entries<AnyOperation>(OPERATIONS).filter(
    ([one, { audit, input }]) =>
      !known.has(one) && audit === "read-only" && ((input as { required?: unknown[] }).required ?? []).length === 0,
  );
  return [...written, ...lists.flatMap(([one]) => job(one as "status", {}))];
}
