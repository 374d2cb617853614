/**
 * Problems appear in the status, on the status page and in the metric, and go away again when they are solved.
 *
 * @module-tag system
 */
import { statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, test } from "vitest";
import type { ProblemCode } from "../../../node/src/contract/admin/archive-problems.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { DeclaredCampaign } from "../../testkit/federation/campaign-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { startWithConfig } from "../../testkit/nodes/reconfigured-node.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const EVENTUALLY = { deadlineMs: 180_000 };
const DEFAULT = { name: "default", access: "Public" };

const problemsOf = async ({ dataDir }: TestNode) => (await sendNodeCommand(dataDir, "status", {})).problems;
const metricsOf = async ({ metricsUrl }: TestNode) => (await fetch(`${metricsUrl}/metrics`)).text();

async function untilCounted(node: TestNode, code: ProblemCode, count: number): Promise<void> {
  const series = new RegExp(`^archivestream_node_problems\\{code="${code}",severity="\\w+"\\} ${count}$`, "m");
  if (node.metricsUrl !== undefined)
    await waitUntil(`${count} of ${code}`, async () => series.test(await metricsOf(node)), EVENTUALLY);
}

async function appears(node: TestNode, code: ProblemCode) {
  const find = async () => (await problemsOf(node)).find((problem) => problem.code === code);
  const problem = await waitUntil(code, find, EVENTUALLY);
  await untilCounted(node, code, 1);
  return problem;
}

async function clears(node: TestNode, code: ProblemCode): Promise<void> {
  const isGone = async () => (await problemsOf(node)).every((problem) => problem.code !== code);
  await waitUntil(`the end of ${code}`, isGone, EVENTUALLY);
  await untilCounted(node, code, 0);
}

test("a collection that is removed from the configuration hides its files", async () => {
  const collections = [DEFAULT, { name: "dossiers", access: "Private" }];
  await using node = await startWithConfig({ collections }, { metrics: true });
  await node.archive.upload(sampleFile({ name: "secret", pages: 1 }).bytes, "dossiers");
  // That one depends on the machine.
  const others = async () => (await problemsOf(node)).filter(({ code }) => code !== "volume-low");
  expect(await others()).toEqual([]);
  await node.configure({ collections: [DEFAULT] });
  const { severity, message } = await appears(node, "collection-undeclared");
  expect([severity, message]).toEqual(["error", expect.stringContaining('"dossiers" (1)')]);
  expect(await node.statusPage()).toContain('data-problem="collection-undeclared"');
  expect(await metricsOf(node)).not.toMatch(/^archivestream_node_problems.*dossiers/m);
  await node.configure({ collections });
  await clears(node, "collection-undeclared");
  expect(await node.statusPage()).not.toMatch(/data-problem="(?!volume-low)/);
});

test("a crawl captures nothing, a source cannot be read, and a watch notifies nobody", async () => {
  await using site = await startWebsite({ "/": "<p>a page</p>" });
  const crawlOf = (name: string, path: string) => ({
    name,
    collection: "default",
    seeds: [site.url + path],
    delayMs: 0,
  });
  const sources = [{ name: "lost", collection: "default", from: { urls: [`${site.url}/absent.warc`] } }];
  const broken = { crawls: [crawlOf("moved", "/missing")], sources, watches: [{ name: "moss", query: "moss" }] };
  await using node = await startWithConfig({ collections: [DEFAULT], ...broken }, { metrics: true });
  expect(await appears(node, "crawl-failed")).toMatchObject({ severity: "error", subject: "Crawl moved" });
  expect((await appears(node, "source-failing")).message).toContain("status 404");
  expect((await appears(node, "watch-failing")).message).toContain("nobody is notified");
  await node.configure({ collections: [DEFAULT], crawls: [crawlOf("site", "/")] });
  for (const code of ["crawl-failed", "source-failing", "watch-failing"] as const) await clears(node, code);
});

test("another archive fails", async () => {
  await using site = await startWebsite(() => (_request, response) => response.writeHead(500).end());
  const otherArchives = [{ id: "old", name: "Old archive", protocol: "cdx", url: `${site.url}/cdx` }];
  await using node = await startWithConfig({ collections: [DEFAULT], otherArchives });
  await sendNodeCommand(node.dataDir, "other-archive-check", { id: "old" });
  expect(await appears(node, "other-archive-failing")).toMatchObject({ subject: "Old archive" });
  await node.configure({ collections: [DEFAULT] });
  await clears(node, "other-archive-failing");
});

test("a copy from another archive fails, and the volume is nearly full", async () => {
  await using site = await startWebsite(() => (_request, response) => response.writeHead(403).end());
  const otherArchives = [{ id: "old", name: "Old archive", protocol: "cdx", url: `${site.url}/cdx` }];
  const { bavail, bsize } = statfsSync(tmpdir());
  const limits = { reserveBytes: Math.floor(0.9 * bavail * bsize) };
  await using node = await startWithConfig({ collections: [DEFAULT], otherArchives, limits });
  expect(await appears(node, "volume-low")).toMatchObject({ severity: "warning" });
  await sendNodeCommand(node.dataDir, "copy-start", { archive: "old", collection: "default", url: site.url });
  expect((await appears(node, "archive-copy-failed")).subject).toContain(site.url);
});

test("the copy map of a holder is red", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder, third } = await MirrorArchive.startAll(cleanUp, "owner", "holder", "third");
  await owner.declare({ name: "town", copies: { minCopies: 3, targetCopies: 3, maxCopies: 3 } });
  await owner.upload("town", sampleFile({ name: "town", pages: 1 }));
  await holder.addMirror("town", owner);
  expect(await appears(holder.node, "mirror-at-risk")).toMatchObject({ severity: "error" });
  expect((await (await holder.user()).get("/state")).text).toContain('data-problem="mirror-at-risk"');
  await appears(owner.node, "copies-unattainable");
  await owner.declare({ name: "town", copies: { minCopies: 2 } });
  await holder.untilPending("town", { kind: "fewerCopies" });
  expect((await appears(holder.node, "mirror-at-risk")).remedy).toMatch(/until you consent.*mirror show town/);
  await owner.declare({ name: "town", copies: { minCopies: 3, targetCopies: 3, maxCopies: 3 } });
  await third.addMirror("town", owner);
  await clears(holder.node, "mirror-at-risk");
  await clears(owner.node, "copies-unattainable");
});

test("a participant cannot crawl, which it and the owner of the campaign report", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const site = cleanUp.use(await startWebsite({ "/": "<p>a page</p>" }));
  const { owner, partner } = await MirrorArchive.startAll(cleanUp, "owner", "partner");
  const campaign = new DeclaredCampaign(owner);
  await campaign.declare({ seeds: [`${site.url}/`], campaign: { invite: [partner.id], capacity: 0 } });
  await campaign.join(partner, { capacity: 1, session: "unknown" });
  expect((await appears(partner.node, "campaign-cannot-crawl")).message).toContain(campaign.name);
  expect((await appears(owner.node, "campaign-participant")).message).toBe("Cannot crawl");
  await campaign.join(partner, { capacity: 1 });
  await clears(partner.node, "campaign-cannot-crawl");
  await clears(owner.node, "campaign-participant");
});
