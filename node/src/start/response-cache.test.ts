import { expect, test } from "vitest";
import { configOf, startedArchive } from "../../../test/testkit/components/archive-in-process.ts";
import { federatedRequest } from "../../../test/testkit/search/federation-in-process.ts";
import { tempDir } from "../../../test/testkit/temp-dir.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import { ResponseCache } from "./response-cache.ts";

test("a response is not reused after any owner has blocked a peer", async () => {
  await using open = new AsyncDisposableStack();
  const dir = open.use(await tempDir("responses"));
  const { services } = open.adopt(await startedArchive(configOf(dir.path, [])), (archive) =>
    archive.stop(AbortSignal.timeout(60_000)),
  );
  const identity = { trust: { current: { digest: "trusting" } }, federation: {} };
  const { cache } = new ResponseCache({
    services,
    identity: identity as NodeIdentity,
    store: { keep: () => {}, recall: async () => undefined },
    configDigest: "",
  });
  const keys = new Set<string>();
  const countKeys = () => keys.add(cache.keyOf(federatedRequest("tulips"))).size;
  expect([countKeys(), countKeys()]).toEqual([1, 1]);
  await services.settings.save("peers", { nodeID: "a".repeat(64), blocked: true }, "");
  expect(countKeys()).toBe(2);
  identity.trust.current = { digest: "blocking" };
  expect(countKeys()).toBe(3);
});
