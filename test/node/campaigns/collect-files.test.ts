/**
 * The owner of a campaign fetches files from archives in this process. The test takes the place of the reports.
 *
 * @module-tag system
 */

import { hash as digestOf } from "node:crypto";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { ErasingIntake } from "../../../node/src/archive/erasure/erasing-intake.ts";
import { siteOf } from "../../../node/src/collect/crawl/scope/scope.ts";
import type { HeldCampaign } from "../../../node/src/features/collect/campaigns/definitions/interfaces.ts";
import { SiteIndex } from "../../../node/src/features/collect/campaigns/definitions/site-index.ts";
import { createContributions } from "../../../node/src/features/collect/campaigns/files/create-contributions.ts";
import type { CampaignFile } from "../../../node/src/features/collect/campaigns/progress/campaign-files.ts";
import { RunLedger } from "../../../node/src/features/collect/campaigns/progress/run-ledger.ts";
import { HeldFiles } from "../../../node/src/features/collect/campaigns/work/held-files.ts";
import type { WorkParts } from "../../../node/src/features/collect/campaigns/work/parts.ts";
import type { LogEntry } from "../../../node/src/protocol/campaign-reports.ts";
import { storeFile } from "../../testkit/components/archive-in-process.ts";
import { DEADLINE_MS, eventually, holder, puller, stopArchives } from "../../testkit/components/pulling-archive.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

afterEach(stopArchives);

const [OWNER, LOST, KEEPER] = ["0".repeat(64), "1".repeat(64), "2".repeat(64)];
const ID = "c".repeat(32);
const DATE = "2026-05-06T07:08:09Z";
const signal = () => AbortSignal.timeout(DEADLINE_MS);
const sha1 = (body: string) => `sha1:${digestOf("sha1", body)}`;

function page(uri: string, declared = uri): Buffer {
  const fields = { "WARC-Payload-Digest": sha1(declared) };
  return gzipEach([warcRecord({ type: "response", uri, date: DATE, fields, block: httpResponse({ body: uri }) })]);
}

function revisit(uri: string): Buffer {
  const fields = {
    "WARC-Payload-Digest": sha1(uri),
    "WARC-Refers-To-Target-URI": uri,
    "WARC-Refers-To-Date": DATE,
  };
  const block = httpResponse({ body: "" });
  return gzipEach([warcRecord({ type: "revisit", uri, date: "2026-06-07T08:09:10Z", fields, block })]);
}

/** An owner, a crawler that is lost, and a keeper that has its files. */
async function campaign() {
  const keeper = await holder(undefined, KEEPER);
  const address = (nodeId: string) => (nodeId === KEEPER ? keeper.url : undefined);
  const { archive, sync } = await puller({ address, nodeId: OWNER, peers: [], policies: [] });
  const definition = { id: ID, terms: { limits: { bytes: 1_000 } } };
  const ref = { owner: OWNER, campaign: "vote" };
  const members = [OWNER, LOST, KEEPER];
  const held = {
    role: "owner",
    name: "vote",
    collection: "default",
    ref,
    members,
    definition,
  } as unknown as HeldCampaign;
  const state = { reported: [] as CampaignFile[], earlier: [] as CampaignFile[], problem: "" };
  const erasingIntake = new ErasingIntake(archive.services);
  const fetchFile = vi.fn<typeof sync.fetchReported>((file, within) =>
    sync.fetchReported({ ...file, take: (...taken) => erasingIntake.take(...taken) }, within),
  );
  const never = () => () => undefined;
  const contributions = createContributions({
    services: archive.services,
    definitions: { all: () => [held], get: () => held, onChange: never },
    reports: {
      files: () => state.reported,
      live: () => [OWNER, KEEPER],
      earlierFiles: () => state.earlier,
      onChange: never,
    },
    mirrors: { get: () => undefined, onChange: never },
    records: { get: () => undefined },
    erasingIntake,
    fetchFile,
    hasStore: true,
    nodeId: () => OWNER,
    presentId: (id) => id,
    peerName: (id) => id,
    note: (problem = "") => void Object.assign(state, { problem }),
    monotonicMs: () => performance.now(),
    logger: { info: () => {}, warn: () => {}, error: () => {} },
  });
  onTestFinished(() => contributions.stop(signal()));
  const keep = async (bytes: Buffer, size = bytes.length): Promise<CampaignFile> => {
    await storeFile(keeper.archive, "default", bytes);
    return { hash: digestOf("sha256", bytes), size, run: 1, crawler: LOST, holders: [LOST, KEEPER] };
  };
  return { services: archive.services, held, contributions, state, keep, fetchFile };
}

test("the owner fetches only reported files that are sound, within their size and allowance, and not withdrawn", async () => {
  const { services, contributions, state, keep } = await campaign();
  const unreported = await keep(page("https://unreported.example/"));
  const withdrawn = await keep(page("https://withdrawn.example/"));
  const forged = await keep(page("https://forged.example/", "other content"));
  const larger = await keep(page("https://larger.example/"), 10);
  const sound = await keep(page("https://sound.example/"));
  const excess = await keep(page("https://excess.example/"), 1024 ** 3);
  await services.withdrawals.withdraw("default", withdrawn.hash, signal(), { cause: "takedown", evenIfUnknown: true });
  state.reported = [withdrawn, forged, larger, sound, excess];
  await contributions.start(signal());

  // The files of one peer are fetched in the order of the reports.
  const stored = await eventually("the file", () => services.blobs.blob("default", sound.hash, signal()));
  expect(stored.origin).toEqual({ kind: "peer", peer: KEEPER, via: "campaign", campaign: ID });
  const hashes = [unreported, ...state.reported].map(({ hash }) => hash);
  expect([...(await services.holdings.heldOf("default", hashes, signal()))]).toEqual([sound.hash]);
  expect(await contributions.held("vote", hashes, signal())).toEqual(new Set([sound.hash, withdrawn.hash]));
  expect(state.problem).toContain("exceed the limit of bytes");
});

test("a damaged file with an erased page is refused at the first attempt, like any damaged file", async () => {
  const { services, contributions, state, keep, fetchFile } = await campaign();
  const request = { address: "https://town.example/ann", reason: "court order" };
  const { id } = await services.withdrawnPages.withdraw("default", { ...request, tellReaders: true }, "");
  const requestedAt = new Date().toISOString();
  await services.erasureStore.request({
    ...request,
    collection: "default",
    id,
    author: "",
    requestedAt,
    skipsHolders: false,
  });
  const damaged = await keep(Buffer.concat([page(request.address), page("https://town.example/bob").subarray(0, -30)]));
  state.reported = [damaged];
  await contributions.start(signal());
  await eventually("the refusal", async () => state.problem.includes("was not rewritten"));
  expect(fetchFile).toHaveBeenCalledOnce();
  expect(await contributions.held("vote", [damaged.hash], signal())).toEqual(new Set());
});

test("earlier payloads are those of local files, and never one whose original is missing", async () => {
  const { contributions, state, keep } = await campaign();
  const [kept, lost] = ["https://town.example/kept", "https://town.example/lost"];
  state.reported = [await keep(revisit(kept)), await keep(revisit(lost)), await keep(page(kept))];
  state.earlier = state.reported;
  const expected = [{ digest: expect.stringMatching(/^sha1:[A-Z2-7]{32}$/) as string, url: kept, date: DATE }];
  expect(await contributions.earlierPayloads("vote", "town.example", signal())).toEqual(expected);
  // The run that stored the original is no longer in the reports.
  state.earlier = state.reported.slice(0, 2);
  expect(await contributions.earlierPayloads("vote", "town.example", signal())).toEqual(expected);
});

test("the owner rejects a result whose files have no capture of its site, before it reports them as held", async () => {
  const { held, contributions, state, keep } = await campaign();
  const hosts = [
    "www.town.example:8443",
    "news.city.example.",
    "www.gov.uk",
    "www.example",
    "198.18.0.1:81",
    "[::1]:81",
    "bücher.example",
  ];
  const urls = hosts.map((host) => new URL(`https://${host}/`).href);
  const file = await keep(Buffer.concat([...urls.map((url) => page(url)), revisit("https://same.example/")]));
  const sites = new Set([...urls.map(siteOf), "same.example", "invented.example"]);
  const index = SiteIndex.of([...sites].map((site) => ({ site, since: 1 })));
  const ledger = new RunLedger(1, () => index);
  const figures = { version: 1, pages: 1, bytes: 1, failed: 0, problems: {}, ended: 7, files: [file] };
  ledger.read(
    new Map([[LOST, [...sites].map((site): LogEntry => ({ kind: "site", site, result: "stored", ...figures }))]]),
  );
  const log: LogEntry[] = [];
  const heldFiles = new HeldFiles({
    definitions: { all: () => [held], get: () => ({ ...held, sites }) },
    reports: {
      isCaughtUp: () => true,
      append: async (_name: string, _run: number, all: LogEntry[]) => log.push(...all),
    },
    merged: { get: () => ({ run: 1, ledgers: [ledger] }) },
    contributions,
    nodeId: () => OWNER,
  } as unknown as WorkParts);
  await heldFiles.report(signal());
  expect(log).toEqual([]);

  state.reported = [file];
  await contributions.start(signal());
  await eventually("the file", async () => (await contributions.held("vote", [file.hash], signal())).size > 0);
  heldFiles.forget();
  await heldFiles.report(signal());
  expect(log).toEqual([
    { kind: "rejected", site: "invented.example", crawler: LOST, ended: 7 },
    { kind: "held", hashes: [file.hash] },
  ]);
});
