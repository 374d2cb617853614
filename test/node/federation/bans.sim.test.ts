/** A peer that sends wrong files is banned for a day. Other peers are unaffected. */
import { afterEach, expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { storeFile } from "../../testkit/components/archive-in-process.ts";
import {
  holder,
  PEER,
  puller,
  scriptedServer,
  sendJson,
  stopArchives,
  untilPolicyLine,
} from "../../testkit/components/pulling-archive.ts";

const DISHONEST = "d".repeat(64);

afterEach(stopArchives);

test("two wrong files cause a ban: the third is fetched from other peers, and the reason names the ban", async () => {
  const files = ["one", "two", "three"].map((name) => sampleFile({ name, pages: 1 }));
  const [, , third] = files as [unknown, unknown, (typeof files)[number]];
  const items = files.map(({ sha256: hash, bytes }, at) => ({
    seq: at + 1,
    op: "have",
    hash,
    size: bytes.length,
    t: 0,
    media: "application/gzip",
  }));
  const asked = new Set<string>();
  let listed = 2;
  const url = await scriptedServer((path, response) => {
    const from = Number(/since=e%3A(\d+)/.exec(path)?.[1] ?? 0);
    if (path === "/collections") sendJson(response, { collections: [{ name: "default", access: "Public" }] });
    else if (path.startsWith("/sync/changes")) {
      sendJson(response, { epoch: "e", items: items.slice(from, listed), next: `e:${listed}`, more: false });
    } else if (path.startsWith("/blob/")) {
      const hash = path.slice("/blob/".length);
      asked.add(hash);
      response.writeHead(200).end(Buffer.alloc(items.find((item) => item.hash === hash)?.size ?? 0, 7));
    } else response.writeHead(404).end();
  });
  const honest = await holder();
  const b = await puller({ address: (peer) => (peer === DISHONEST ? url : honest.url), peers: [DISHONEST, PEER] });
  const toLiar = (reason: string, count: number) =>
    untilPolicyLine(
      b,
      ({ peer, missing }) => peer === DISHONEST && missing.filter((one) => one.reason === reason).length === count,
    );
  await toLiar("corrupt", 2);
  listed = 3;
  await toLiar("banned", 1);
  expect(asked).not.toContain(third.sha256);
  const metrics = await b.registry.metrics();
  expect(metrics).toContain("archivestream_sync_banned_peers 1");
  expect(metrics).toContain('archivestream_sync_missing_files{reason="banned"} 1');
  await storeFile(honest.archive, "default", third.bytes);
  await untilPolicyLine(b, ({ peer, held }) => peer === PEER && held === 1);
});
