/**
 * A deletion that the bucket refuses waits, and stops nothing else.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { s3Proxy } from "../../testkit/servers/s3-proxy.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import { erase, untilErasure } from "../archive/erasure-steps.ts";

test("later files are uploaded, and an erasure is complete only after the lock has ended", async () => {
  await using stack = new AsyncDisposableStack();
  const { endpoint, name, secrets } = stack.use(await simulatedBucket());
  const proxy = stack.use(await s3Proxy(endpoint));
  const { archive } = await MirrorArchive.startAll(stack, "archive");
  const objectStore = { endpoint: proxy.endpoint, bucket: name, credentials: secrets.all };
  await archive.restart(() => archive.configure({ objectStore }));
  const [first, later] = [sampleFile({ name: "first", pages: 2 }), sampleFile({ name: "later", pages: 1 })];
  const untilSent = ({ sha256 }: typeof first) =>
    archive.until("the upload", async () =>
      proxy.requests.some((one) => one.startsWith("PUT") && one.includes(sha256)),
    );
  const problems = async () => (await archive.api.get("/api/v1/status")).text;
  await archive.upload("default", first);
  await untilSent(first);

  proxy.fault = (request) => (request.startsWith("DELETE") && request.includes(first.sha256) ? "deny" : undefined);
  const erasure = await erase(archive, first.urls[0]);
  await untilErasure(archive, erasure, "waiting", "object-store");
  await archive.restart();
  await archive.upload("default", later);
  await untilSent(later);
  expect(await problems()).toMatch(/deletion-refused.*RetentionPolicyNotMet/s);
  expect(await problems()).not.toContain("bucket-failing");

  proxy.release();
  await world.pass("10m");
  await untilErasure(archive, erasure, "complete");
  expect(await problems()).not.toContain("deletion-refused");
});
