/**
 * An archive that syncs with a full volume reports it, loses nothing, and resumes when there is space.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { storeFile } from "../../testkit/components/archive-in-process.ts";
import {
  DEADLINE_MS,
  eventually,
  holder,
  oneFileListing,
  PEER,
  type Puller,
  puller,
  stopArchives,
  untilPolicyLine,
} from "../../testkit/components/pulling-archive.ts";
import { canMount, type SmallVolume, smallVolume } from "../../testkit/volumes/small-volume.ts";

const MIB = 1024 ** 2;
const mounted = test.skipIf(!canMount());
const target = ({ sync }: Puller) => sync.policies().policies[0]?.targets[0];
const isFull = (b: Puller) => eventually("the true reason", () => target(b)?.reason === "disk-reserve" && target(b));
const isHeld = (b: Puller, hash: string) =>
  b.archive.services.blobs.blob("default", hash, AbortSignal.timeout(DEADLINE_MS)).then((blob) => blob !== undefined);

async function onSmallVolume(check: (volume: SmallVolume, dataDir: string) => Promise<void>): Promise<void> {
  using volume = smallVolume(64 * MIB);
  try {
    await check(volume, join(volume.path, "data"));
  } finally {
    // Processes that use the volume stop before it is removed.
    await stopArchives();
  }
}

mounted("policies and lists that cannot be remembered for want of room are followed when there is some", () =>
  onSmallVolume(async (volume, dataDir) => {
    const a = await holder();
    const first = sampleFile({ name: "first", pages: 1 });
    const second = sampleFile({ name: "second", pages: 1 });
    await storeFile(a.archive, "default", first.bytes);
    let free: (() => Promise<void>) | undefined;
    const beforeSync = async () => {
      free = await volume.fill(0);
    };
    const b = await puller({ address: () => a.url, dataDir, beforeSync });
    const full = { peer: PEER, collection: "default", state: "Failed", reason: "disk-reserve" };
    expect(await isFull(b)).toEqual(full);
    expect(await b.sync.list()).toMatchObject([{ wanted: null, held: null, missing: [] }]);
    await free?.();
    await untilPolicyLine(b, ({ held }) => held === 1);
    free = await volume.fill(0);
    await storeFile(a.archive, "default", second.bytes);
    expect(await isFull(b)).toEqual(full);
    expect(await isHeld(b, first.sha256)).toBe(true);
    await free();
    await untilPolicyLine(b, ({ held }) => held === 2);
    expect(await isHeld(b, second.sha256)).toBe(true);
    expect(target(b)).toEqual({ peer: PEER, collection: "default", state: "Synced" });
  }),
);

mounted("a volume that fills up in the middle of a transfer: the reason is true although nothing can be written", () =>
  onSmallVolume(async (volume, dataDir) => {
    const { bytes, sha256: hash } = sampleFile({ name: "large", pages: 2, padding: randomBytes(6 * MIB) });
    const begun = Promise.withResolvers<void>();
    const filled = Promise.withResolvers<void>();
    const url = await oneFileListing(hash, bytes.length, (response, range) => {
      const from = Number(/bytes=(\d+)-/.exec(range ?? "")?.[1] ?? 0);
      const size = { "content-length": String(bytes.length - from) };
      const part = { ...size, "content-range": `bytes ${from}-${bytes.length - 1}/${bytes.length}` };
      response.writeHead(range === undefined ? 200 : 206, range === undefined ? size : part);
      response.write(bytes.subarray(from, from + 3 * MIB), () => begun.resolve());
      void filled.promise.then(() => response.end(bytes.subarray(from + 3 * MIB)));
    });
    const b = await puller({ address: () => url, dataDir });
    await begun.promise;
    const free = await volume.fill(0);
    filled.resolve();
    await isFull(b);
    const [missing] = (await untilPolicyLine(b, (one) => one.missing.length === 1)).missing;
    expect(missing).toEqual({ hash, reason: "disk-reserve" });
    expect(await b.registry.metrics()).toContain('archivestream_sync_missing_files{reason="disk-reserve"} 1');
    await free();
    await untilPolicyLine(b, ({ held }) => held === 1);
    expect(await isHeld(b, hash)).toBe(true);
  }),
);
