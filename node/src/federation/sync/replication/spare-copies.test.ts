import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { WantedStore } from "../wanted/store.ts";
import { SpareCopies } from "./spare-copies.ts";

const collection = "default";
const hash = "a".repeat(64);

test("an excess copy is freed, also while a peer's list is unavailable", async () => {
  await using folder = await tempDir("spare-copies");
  await using closing = new AsyncDisposableStack();
  const store = closing.adopt(new WantedStore(join(folder.path, "sync.db"), () => expect.unreachable()), (one) =>
    one.close(),
  );
  const { signal } = new AbortController();
  const [pair] = await store.load([{ peer: "b".repeat(64), collection }], signal);
  await store.call("done", { pair: pair?.id ?? -1, hashes: [hash], copied: [hash], spare: [hash] });
  const freed: string[] = [];
  const free = async (_collection: string, copy: string) => {
    freed.push(copy);
    return ["peer"];
  };
  const copies = new SpareCopies({
    store,
    keeping: { free },
    maxCopiesOf: () => 1,
    markExcess: () => Promise.reject(new Error("the peer refuses its list")),
    logger: { info: () => undefined, error: () => undefined },
  });
  copies.queue.start();
  closing.defer(() => copies.queue.stop());
  copies.check();
  await expect.poll(() => freed, { timeout: 20_000 }).toEqual([hash]);
});
