/**
 * The bucket of the simulation responds as a real S3 server does, to the requests of a small backup.
 *
 * @module-tag system
 */
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { FULL_ACCESS } from "../../../node/src/archive/bucket/access.ts";
import { openBucket } from "../../../node/src/archive/bucket/open-bucket.ts";
import { s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";
import { type Bucket, simulatedBucket } from "../../testkit/simulation/bucket.ts";

const { signal } = new AbortController();

async function observe({ endpoint, name, secrets: { all: credentials } }: Bucket) {
  const place = { endpoint, bucket: name, prefix: "" };
  await using bucket = await openBucket({ provider: "S3", ...place, credentials }, FULL_ACCESS);
  const write = (key: string, content: string) => bucket.write(key, Readable.from([Buffer.from(content)]), signal);
  for (const key of ["b", "a/12:00", "a/1"]) await write(key, `content of ${key}`);
  const object = (await bucket.find("b", signal))!;
  const read = (from?: number) => text(bucket.read(object, signal, from)).catch(({ code }: { code: string }) => code);
  return [
    await Readable.from(bucket.list("a/", signal)).toArray(),
    await read(),
    await read(3),
    await bucket.readPart(object, { start: 2, end: 4 }, true, signal),
    await write("b", "replaced").then(() => read()),
    await bucket.delete("b", signal).then(() => read()),
    await bucket.find("b", signal),
  ];
}

test.skipIf(S3_PROGRAM === undefined)("lists, ranges, replaced and deleted objects are the same", async () => {
  await using real = await s3Bucket();
  await using simulated = await simulatedBucket();
  const expected = await observe(real);
  expect(expected).toContain("content of b");
  expect(await observe(simulated)).toEqual(expected);
});
