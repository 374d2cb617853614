/**
 * An archive that has lost its volume comes back from real S3 and Azure services, onto a volume that is smaller than its files.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { cp, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { FULL_ACCESS } from "../../../node/src/archive/bucket/access.ts";
import { openBucketOfSecret } from "../../../node/src/archive/bucket/open-bucket.ts";
import { readBackups } from "../../../node/src/buckets/backup/backup-reader.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { BUCKET_WAIT, offloaded } from "../../testkit/nodes/archive-with-bucket.ts";
import { isOnVolume } from "../../testkit/nodes/stored-files.ts";
import { startAzurite } from "../../testkit/servers/azurite.ts";
import { s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { canMount, smallVolume } from "../../testkit/volumes/small-volume.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const { signal } = new AbortController();
const VOLUME_BYTES = 16 * 1024 ** 2;

test.for(["S3", "Azure"])("%s: with its key and snapshot, and without both", async (provider, { skip }) => {
  skip(!canMount() || (provider === "S3" && S3_PROGRAM === undefined));
  await using stack = new AsyncDisposableStack();
  const { endpoint, name, secrets } =
    provider === "S3" ? stack.use(await s3Bucket()) : await stack.use(await startAzurite()).container();
  const bucket = stack.use(await openBucketOfSecret(secrets.all, FULL_ACCESS));
  const folder = stack.use(await tempDir("fast-restore")).path;
  const [lost, file] = [join(folder, "data"), join(folder, "config.json")];
  const config = {
    objectStore: { provider, endpoint, bucket: name, credentials: secrets.all, freePercent: 100 },
    backup: { destination: secrets.all, schedule: "0 0 1 7 *" },
    ...{ restoreFrom: secrets.reading, restoreIfPresent: true, limits: { reserveBytes: 0 } },
  };
  await writeFile(file, JSON.stringify(config));
  const start = (dataDir: string) => startArchiveNode({ dataDir, args: ["--config", file] });
  const run = async (dataDir: string, ...args: string[]) => {
    const result = await runNodeCommand(...args, "--data", dataDir);
    expect(result.exitCode, result.stderr).toBe(0);
    return result.stdout;
  };
  const large = sampleFile({ name: "large", pages: 2, padding: randomBytes(VOLUME_BYTES + 1) });
  const late = sampleFile({ name: "late", pages: 1, padding: randomBytes(50_000) });
  const [hidden = "", shown] = large.urls;
  {
    await using node = await start(lost);
    await using api = new NodeArchive(node);
    await api.upload(large.bytes);
    await api.searchable(large.sha256);
    await run(lost, "backup");
    await run(lost, "withdraw-page", hidden, "--collection", "default", "--reason", "court order");
    await api.upload(late.bytes);
    await offloaded(lost, late);
    const isSaved = async () => {
      const { backups, restrictions } = await readBackups(bucket, signal);
      return (await Promise.all(backups.map(restrictions))).join().includes("court order");
    };
    await waitUntil("the takedown in the backup", isSaved, BUCKET_WAIT);
  }
  for (const hasBoth of [true, false]) {
    using volume = smallVolume(VOLUME_BYTES);
    if (hasBoth) await cp(join(lost, "keys"), join(volume.path, "keys"), { recursive: true });
    for await (const { key } of bucket.list("warcs/", signal))
      if (!hasBoth && key.includes("/snapshots/")) await bucket.delete(key, signal);
    await using node = await start(volume.path);
    await using api = new NodeArchive(node);
    expect((await api.get(`/default/2026id_/${shown}`)).text).toContain(`on ${shown}</p>`);
    expect(await api.cdx(hidden)).toEqual([]);
    await api.searchable(large.sha256);
    expect(await api.search(large.word)).toEqual([shown]);
    expect(isOnVolume(volume.path, large)).toBe(false);
    expect(await run(volume.path, "restore", "unknown")).toContain(late.sha256);
    expect(await run(volume.path, "restore", "import")).toContain("1 files imported into found-files");
    expect(node.log().includes("restored the full-text index from the snapshot")).toBe(hasBoth);
  }
});
