/** The pods and claims of a StatefulSet are found while the cache changes. */
import { ObjectCache } from "@archivestream/kube-runtime/runtime/cache.ts";
import { expect, test } from "vitest";
import { indexByOrdinal } from "./ordinal-index.ts";

const pod = (name: string, uid = "1", namespace = "n") => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { namespace, name, uid, resourceVersion: uid },
});

test("objects are found in the order of their ordinals, despite gaps and similar names", () => {
  const cache = new ObjectCache((error) => expect.unreachable(String(error)));
  const numbered = indexByOrdinal([{ cache }], (key) => cache.get(key)?.metadata.name);
  const found = () => numbered({ namespace: "n", name: "a" });
  const others = ["a", "a-32", "a-01", "a-1-0", "a-reader-0"].map((name) => pod(name));
  cache.replace([pod("a-10"), pod("a-2"), pod("a-31"), pod("a-3", "1", "other"), ...others]);
  expect(found()).toEqual(["a-2", "a-10", "a-31"]);
  cache.upsert(pod("a-0"));
  cache.upsert(pod("a-2", "2"));
  cache.remove(pod("a-10"));
  expect(found()).toEqual(["a-0", "a-2", "a-31"]);
  cache.replace([pod("a-2", "3"), pod("a-4")]);
  expect(found()).toEqual(["a-2", "a-4"]);
});
