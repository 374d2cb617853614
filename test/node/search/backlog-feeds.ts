/** Feeds and watches when older files are indexed after today's crawl. */
import { join } from "node:path";
import { expect } from "vitest";
import type { OpenSearchConfig } from "../../../node/src/contract/config/opensearch.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { PATIENTLY, startWebhook } from "./forms-upgrade.ts";
import { setOpenSearch } from "./opensearch/searching-node.ts";

/** More than a feed has, and than one part of a list from OpenSearch. */
const OLD = Array.from({ length: 130 }, (_none, at) => `old${at}`);

function crawl(year: number, names: readonly string[]): Buffer {
  const page = (name: string) =>
    warcRecord({
      uri: `http://town.example/${name}`,
      date: `${year}-01-01T00:00:00Z`,
      // Half of the pages keep their text.
      block: httpResponse({ body: `<p>lichen ${name} ${/[02468]$/.test(name) ? year : ""}<!-- ${year} -->` }),
    });
  return Buffer.concat(names.map(page));
}

/** @param openSearch - absent for the embedded index */
export async function indexBacklogLate(openSearch?: OpenSearchConfig): Promise<void> {
  await using cleanUp = new AsyncDisposableStack();
  const folder = cleanUp.use(await tempDir("backlog-feeds")).path;
  const [dataDir, webhookFile] = [join(folder, "data"), join(folder, "webhook")];
  const notifications = await startWebhook(cleanUp, webhookFile);
  const configured = cleanUp.use(await configuredNode({ dataDir, notifications: { webhookFile } }));
  await setOpenSearch(configured.configFile, openSearch);
  const node = cleanUp.use(await startArchiveNode({ dataDir, args: ["--config", configured.configFile] }));
  const archive = cleanUp.use(new NodeArchive(node));
  if (openSearch)
    await expect.poll(configured.status, PATIENTLY).toMatchObject({ openSearch: { embeddedIndex: "Deleted" } });
  const switchText = async (verb: string, value: string) => {
    const { exitCode, stderr } = await runCommandInProcess(
      "collection",
      verb,
      "imports",
      "--full-text",
      value,
      "--data",
      dataDir,
    );
    expect(exitCode, stderr).toBe(0);
  };
  const reported = async () => {
    const check = () => sendNodeCommand(dataDir, "watch-check", { name: "lichen" });
    await expect.poll(check, PATIENTLY).toMatchObject({ problems: [] });
    return notifications.reduce((sum, text) => sum + Number.parseInt(text, 10), 0);
  };
  const feed = async () => {
    const { text } = await archive.get("/_feed?q=lichen");
    return Array.from(text.matchAll(/rel="alternate"[^>]*town\.example\/([a-z]+)/g), ([, name]) => name);
  };

  await switchText("add", "off");
  await sendNodeCommand(dataDir, "watch-add", { name: "lichen", query: "lichen", pauseMinutes: 0 });
  expect(await reported()).toBe(0);
  const backlog = [crawl(2020, OLD.slice(0, 5)), crawl(2021, OLD), crawl(2022, ["added", ...OLD])];
  for (const file of backlog) await archive.upload(file, "imports");
  const today = crawl(2019, ["today"]);
  await archive.upload(today);
  await archive.searchable(sha256Of(today));
  expect([await reported(), await feed()]).toEqual([1, ["today"]]);

  await switchText("set", "on");
  for (const file of backlog) await archive.searchable(sha256Of(file), "imports");
  await expect.poll(feed, PATIENTLY).toEqual(["today", "added", ...Array.from({ length: 48 }, () => "old")]);
  expect([await reported(), await reported()]).toEqual([OLD.length + 2, OLD.length + 2]);
}
