import { expect, test } from "vitest";
import { blobStoreCompliance } from "../../../../test/compliance/blob-store.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { createFileBlobStore } from "./file-blob-store.ts";

blobStoreCompliance("files", async () => {
  const dir = await tempDir("blobs");
  const open = () => createFileBlobStore({ dataDir: dir.path, reserveBytes: 0 });
  return { store: open(), reopened: open, [Symbol.asyncDispose]: () => dir.remove() };
});

test("a file can be offloaded when only the reserve is free, which its mark may use", async () => {
  await using dir = await tempDir("reserve");
  const store = createFileBlobStore({ dataDir: dir.path, reserveBytes: Number.MAX_SAFE_INTEGER });
  await store.prepare();
  const bytes = (async function* () {
    yield Buffer.from("archived");
  })();
  const received = await store.receive(bytes, AbortSignal.timeout(10_000));
  await received.keep();
  await received.settle();
  await expect(store.checkRoom(0)).rejects.toMatchObject({ code: "DISK_FULL" });
  const mark = { key: received.hash, size: received.size, etag: "" };
  await store.offload(received.hash, mark);
  expect(await store.markOf(received.hash)).toEqual(mark);
  const hashes = async (list: AsyncIterable<{ readonly hash: string }>) => {
    const all: string[] = [];
    for await (const { hash } of list) all.push(hash);
    return all;
  };
  expect([await hashes(store.list()), await hashes(store.listLocal())]).toEqual([[received.hash], []]);
});
