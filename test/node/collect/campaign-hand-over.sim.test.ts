/** What a former primary does with the files of a crawl whose collection is a mirror. */
import { existsSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { type HandOverParts, handOverCrawl } from "../../../node/src/collect/crawl/failover/hand-over-crawl.ts";
import { Frontier } from "../../../node/src/collect/crawl/frontier/frontier.ts";
import { FRONTIER_FILE } from "../../../node/src/collect/crawl/frontier/frontier-schema.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

async function leaveCrawl(dataDir: string, name: string, definition: object): Promise<string> {
  const folder = join(dataFiles(dataDir).crawls, name);
  await mkdir(folder, { recursive: true });
  const frontier = new Frontier(join(folder, FRONTIER_FILE));
  frontier.begin(JSON.stringify(definition), 0, []);
  frontier.close();
  await writeFile(join(folder, `${name}.warc.gz`), sampleFile({ name, pages: 1 }).bytes);
  return folder;
}

test("the hand-over of a campaign ends, and other crawls keep their files", async ({ signal }) => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, participant } = await MirrorArchive.startAll(cleanUp, "owner", "participant");
  await participant.addMirror("joint", owner, { collection: "default" });
  await participant.until("the mirror", async () => (await participant.api.get("/joint/")).status === 200);
  const dataDir = cleanUp.use(await tempDir("former")).path;
  await writeFile(dataFiles(dataDir).journal, "");
  const { url, caPem, token } = participant.node;
  const client = cleanUp.use(nodeClient(url, { ca: caPem }));
  const parts: HandOverParts = {
    dataDir,
    credentials: async () => ({ authorization: `Bearer ${token}` }),
    isCurrent: async () => true,
    connection: {
      request: async ({ path, headers, body }) => {
        const response = await client.call(path, { method: "POST", headers, body });
        return { ...response, body: Object.assign(Readable.from([]), { dump: async () => {} }) };
      },
    },
  };

  const campaign = { id: "a".repeat(64), name: "towns", run: 1 };
  const ofCampaign = await leaveCrawl(dataDir, "towns", { collection: "joint", campaign });
  await handOverCrawl(parts, "towns", undefined, signal);
  const own = await leaveCrawl(dataDir, "own", { collection: "joint" });
  await expect(handOverCrawl(parts, "own", undefined, signal)).rejects.toThrow("403");
  expect([ofCampaign, join(own, "own.warc.gz")].map(existsSync)).toEqual([false, true]);
});
