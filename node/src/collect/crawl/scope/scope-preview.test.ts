import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { siteCrawlSettings } from "../../site-care/site-crawl.ts";
import { previewScope } from "./scope-preview.ts";

test("the preview of a seed without a scheme uses HTTP if HTTPS cannot be reached", async () => {
  await using folder = await tempDir("scope-preview");
  await using server = createServer((_request, response) => response.writeHead(404).end());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const usual = siteCrawlSettings({ collection: "default", host: "example.org", address: "example.org" });
  const settings = { ...usual, seeds: [address], networks: "private" as const };
  const url = `http://${address}/`;
  expect(await previewScope({ settings, folder: folder.path, reserveBytes: 0 })).toEqual([
    { seed: url, url, failure: "the site no longer has it", groups: [] },
  ]);
});
