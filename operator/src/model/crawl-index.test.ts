/** The Crawls of an ArchiveNode follow edits, and are found without reading those of other nodes. */
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import type { ObjectCache } from "@archivestream/kube-runtime/runtime/cache.ts";
import { SILENT } from "@archivestream/kube-runtime/runtime/log.ts";
import { expect, test, vi } from "vitest";
import { createFakeClock } from "../../../test/testkit/clocks/fake-clock.ts";
import { archiveNode } from "../../../test/testkit/operator/archive-node-builder.ts";
import { createCaches } from "../cluster/caches.ts";
import { CrawlIndex } from "./crawl-index.ts";
import { Neighbourhoods } from "./neighbourhoods.ts";

test("a node has the Crawls that name or select it, and those that it owns", () => {
  const caches = createCaches({ client: {} as KubeClient, clock: createFakeClock(), log: SILENT, namespaces: [] });
  const neighbourhoods = new Neighbourhoods(caches, () => true);
  const index = new CrawlIndex({ caches, neighbourhoods, archiveNodes: caches.archiveNodes });
  const cache = caches.reflectorsOf("Crawl")[0]?.cache as ObjectCache<KubeObject>;
  const node = archiveNode().metadata;
  let version = 0;
  const put = (name: string, content: object) => {
    const metadata = { namespace: node.namespace, name, resourceVersion: String(++version) };
    cache.upsert({ apiVersion: "v1", kind: "Crawl", metadata, ...content });
  };
  const elsewhere = { nodes: [{ name: "beta" }] };
  put("named", { spec: { nodes: [{ name: node.name }] } });
  put("owned", { spec: elsewhere, status: { owner: { name: node.name } } });
  put("selecting", { spec: { nodeSelector: {} }, status: { owner: { name: node.name } } });
  put("other", { spec: elsewhere });
  const names = () => index.of(node).map(({ metadata }) => metadata.name);
  const read = vi.spyOn(caches.crawls, "get");
  expect(names()).toEqual(["named", "owned", "selecting"]);
  expect(read).toHaveBeenCalledTimes(3);
  put("named", { spec: elsewhere });
  put("other", { spec: { nodeSelector: {} } });
  put("selecting", { spec: { nodeSelector: { matchLabels: { team: "maps" } } } });
  expect(names()).toEqual(["other", "owned"]);
});
