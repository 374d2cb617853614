/** Contract tests for every `BlobStore`. Call this from the test of an implementation. */
import { randomBytes } from "node:crypto";
import { readdir, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import type { BlobStore } from "../../node/src/archive/storage/blob-store.ts";
import { sha256Of } from "../testkit/clients/uploads.ts";
import { tempDir } from "../testkit/temp-dir.ts";

export interface BlobStoreUnderTest extends AsyncDisposable {
  readonly store: BlobStore;
  /** Reopens the same location, as after a restart. */
  readonly reopened: () => BlobStore;
}

const signal = new AbortController().signal;

async function* chunks(...parts: readonly (Uint8Array | Error)[]): AsyncGenerator<Uint8Array, void> {
  for (const part of parts) {
    if (part instanceof Error) throw part;
    yield part;
  }
}

async function hashesOf(store: BlobStore): Promise<readonly string[]> {
  const hashes: string[] = [];
  for await (const { hash } of store.list()) hashes.push(hash);
  return hashes.toSorted();
}

async function bytesOf(store: BlobStore, hash: string): Promise<Uint8Array> {
  await using source = await store.open(hash);
  return await source.read(0, source.size);
}

export function blobStoreCompliance(name: string, make: () => Promise<BlobStoreUnderTest>): void {
  const bytes = randomBytes(100_000);
  const receive = (store: BlobStore) => store.receive(chunks(bytes.subarray(0, 7), bytes.subarray(7)), signal);

  test(`${name}: a received file is visible once it is kept, and survives a restart`, async () => {
    await using made = await make();
    await made.store.prepare();
    const received = await receive(made.store);
    expect(received).toMatchObject({ hash: sha256Of(bytes), size: bytes.length });
    expect(await hashesOf(made.store)).toEqual([]);
    await received.keep();
    await received.keep();
    await received.settle();
    const again = made.reopened();
    await again.prepare();
    expect(await hashesOf(again)).toEqual([received.hash]);
    expect(Buffer.compare(await bytesOf(again, received.hash), bytes)).toBe(0);
    expect(await again.unsettled()).toEqual([]);
  });

  test(`${name}: uploading again replaces a damaged file of the same size`, async () => {
    await using made = await make();
    await made.store.prepare();
    const first = await receive(made.store);
    await first.keep();
    await first.settle();
    await writeFile(made.store.pathOf(first.hash), Buffer.alloc(bytes.length));
    const again = await receive(made.store);
    await again.keep();
    await again.settle();
    expect(Buffer.compare(await bytesOf(made.store, first.hash), bytes)).toBe(0);
  });

  test(`${name}: a file that disappears during listing is skipped`, async () => {
    await using made = await make();
    await made.store.prepare();
    const received = await receive(made.store);
    await received.keep();
    const place = made.store.pathOf(received.hash);
    // A dangling symlink in the same folder simulates a file that was listed and then deleted.
    await symlink(`${place}-gone`, join(dirname(place), "0".repeat(64)));
    expect(await hashesOf(made.store)).toEqual([received.hash]);
  });

  test(`${name}: a file whose stat fails is listed, and so are the others`, async () => {
    await using made = await make();
    await made.store.prepare();
    const received = await receive(made.store);
    await received.keep();
    const broken = "0".repeat(64);
    const place = join(dirname(made.store.pathOf(received.hash)), broken);
    // A symlink loop.
    await symlink(place, place);
    expect(await hashesOf(made.store)).toEqual([broken, received.hash]);
  });

  test(`${name}: an unsettled file is known after a restart and can be rolled back`, async () => {
    await using made = await make();
    await made.store.prepare();
    await (await receive(made.store)).keep();
    const again = made.reopened();
    await again.prepare();
    const [left] = await again.unsettled();
    expect(left?.hash).toBe(sha256Of(bytes));
    await left?.discard({ named: true });
    expect([await hashesOf(again), await again.unsettled()]).toEqual([[], []]);
  });

  test(`${name}: a finished file stays where it is until it is kept, and is moved then`, async () => {
    await using made = await make();
    await using elsewhere = await tempDir("claimed");
    await made.store.prepare();
    const path = join(elsewhere.path, "finished");
    const file = { path, hash: sha256Of(bytes), size: bytes.length };
    await writeFile(path, bytes);
    const claimed = made.store.claim(file);
    expect([claimed.path, await hashesOf(made.store), await made.store.unsettled()]).toEqual([path, [], []]);
    await claimed.keep();
    await claimed.keep();
    await claimed.settle();
    expect([await hashesOf(made.store), await readdir(elsewhere.path)]).toEqual([[file.hash], []]);
    expect(Buffer.compare(await bytesOf(made.store, file.hash), bytes)).toBe(0);
    await writeFile(path, bytes);
    await made.store.claim(file).discard({ named: false });
    expect([await hashesOf(made.store), await readdir(elsewhere.path)]).toEqual([[file.hash], []]);
    expect(await made.store.unsettled()).toEqual([]);
  });

  test(`${name}: rolling back a second copy leaves the first`, async () => {
    await using made = await make();
    await made.store.prepare();
    const first = await receive(made.store);
    const second = await receive(made.store);
    await first.keep();
    await first.settle();
    await second.discard({ named: false });
    expect(await hashesOf(made.store)).toEqual([first.hash]);
  });

  test(`${name}: a failing body or an abort leaves nothing; unknown hashes are reported`, async () => {
    await using made = await make();
    await made.store.prepare();
    await expect(made.store.receive(chunks(bytes, new Error("cut")), signal)).rejects.toThrow("cut");
    await expect(made.store.receive(chunks(bytes), AbortSignal.abort(new Error("gone")))).rejects.toThrow("gone");
    expect([await hashesOf(made.store), await made.store.unsettled()]).toEqual([[], []]);
    await expect(made.store.open(sha256Of(bytes))).rejects.toMatchObject({ code: "BLOB_MISSING" });
    await expect(made.store.checkRoom(Number.MAX_SAFE_INTEGER)).rejects.toMatchObject({ code: "DISK_FULL" });
  });
}
