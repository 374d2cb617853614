/**
 * Crawls that a released version has stored continue in the current one.
 *
 * @module-tag full
 */

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { embeddedConfig } from "../../node/src/platform/config/config.ts";
import { releasedProgram } from "../../tools/cluster/released-program.mjs";
import { releasesSince } from "../../tools/cluster/releases.mjs";
import { logIn } from "../testkit/clients/logged-in.ts";
import { NodeArchive } from "../testkit/clients/uploads.ts";
import { startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { type SiteHandler, startWebsite } from "../testkit/servers/website.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 120_000 };
const TEST_MS = 10 * 60_000;

const CASES = releasesSince("d9011c4e").flatMap((commit) =>
  (["kill", "stop"] as const).map((end) => ({ commit, end })),
);

test.each(CASES)(
  "crawls of $commit continue after a $end, and fetch nothing twice",
  async ({ commit, end }) => {
    const pages: Record<string, string | SiteHandler> = {
      "/": '<title>Start</title><p>Plants of walls.</p><a href="/slow">slow</a><a href="/last">last</a>',
      "/slow": () => undefined,
      "/last": "<title>Ferns</title><p>The maidenhair spleenwort grows on walls.</p>",
    };
    await using own = await startWebsite(pages, "127.0.0.2");
    await using shared = await startWebsite(pages, "127.0.0.3");
    await using ended = await startWebsite(pages, "127.0.0.4");
    await using ofUser = await startWebsite(pages, "127.0.0.5");
    await using folder = await tempDir("released-crawls");
    const common = { collection: "default", scope: "Host", delayMs: 0, perHost: 1 };
    const crawls = [
      { ...common, name: "own", seeds: [`${own.url}/`] },
      { ...common, name: "shared", seeds: [`${shared.url}/`], share: "Federation" },
      { ...common, name: "ended", seeds: [`${ended.url}/last`], scope: "Page" },
    ];
    const dataDir = join(folder.path, "data");
    const configFile = join(folder.path, "config.json");
    const { files: _own, ...config } = embeddedConfig(dataDir);
    await writeFile(configFile, JSON.stringify({ ...config, crawls, capabilities: ["store", "search", "crawl"] }));
    const place = { dataDir, args: ["--config", configFile] };
    {
      await using former = await startArchiveNode({ ...place, program: await releasedProgram(commit) });
      const form = { seeds: `${ofUser.url}/`, scope: "Host", collection: "default", private: "on" };
      expect(await (await logIn(former)).send("/crawls/new", "/crawls/new", form)).toBe(303);
      const isHalfway = async () =>
        [own, shared, ofUser].every(({ asked }) => asked.includes("/slow")) &&
        former.log().includes('"crawl":"ended","state":"finished"');
      await waitUntil("the crawls to be under way", isHalfway, WAIT);
      await former[end]();
    }
    pages["/slow"] = "<title>Moss</title><p>Moss grows slowly.</p>";

    await using node = await startArchiveNode(place);
    await using archive = new NodeArchive(node);
    for (const [name, count] of Object.entries({ own: 3, shared: 3, ended: 1 })) {
      const line = `"crawl":"${name}","state":"finished","pages":${count},`;
      await waitUntil(`crawl ${name} to finish`, async () => node.log().includes(line), WAIT);
    }
    const ofUserEnded = /"crawl":"requested-\w+","state":"finished","pages":3,/;
    await waitUntil("the user's crawl to finish", async () => ofUserEnded.test(node.log()), WAIT);
    for (const { url, asked } of [own, shared, ofUser]) {
      for (const path of Object.keys(pages)) expect(await archive.cdx(`${url}${path}`)).toHaveLength(1);
      expect(asked.filter((path) => path === "/")).toHaveLength(1);
    }
    expect(await archive.cdx(`${ended.url}/last`)).toHaveLength(1);
    expect(ended.asked.filter((path) => path === "/last")).toHaveLength(1);
  },
  TEST_MS,
);
