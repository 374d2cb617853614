/** Wires the Crawl controller: its event sources and inputs. */
import type { ArchiveNode, Crawl } from "@archivestream/crds";
import type { ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { topicSource } from "@archivestream/kube-runtime/runtime/sources.ts";
import type { FactChange } from "../../model/facts.ts";
import { isAboutGroups } from "../../model/group-reports.ts";
import { statusWriter } from "../../wiring/status-writer.ts";
import { crawlNodeSources, inNamespaceOf, outageSources, ownSources, relatedSources } from "../../wiring/watches.ts";
import type { ControllerContext, WiredController } from "../../wiring/wiring.ts";
import { crawlNotes } from "./events.ts";
import { createCrawlReconciler } from "./reconciler.ts";
import { crawlViewOf } from "./view.ts";

export function crawlController(context: ControllerContext): WiredController {
  const { archiveNodes, caches, clock, crawls, facts, neighbourhoods, resyncMs } = context;
  const keysOf = (found: readonly Crawl[]) => found.map(({ metadata }) => metadata);
  const crawlsIn = (namespace: string) => keysOf(crawls.in(namespace));
  const crawlsOf = (node: ArchiveNode["metadata"] | undefined) => (node ? keysOf(crawls.of(node)) : []);
  const crawlsAt = (key: ObjectKey) => crawlsOf(archiveNodes.get(key)?.metadata);
  const view = (crawl: Crawl) => {
    const { namespace } = crawl.metadata;
    const placement = crawls.place(crawl);
    const { name } = crawl.status?.owner ?? placement.owner ?? {};
    const owner = name === undefined ? undefined : caches.archiveNodes.get({ namespace, name });
    if (neighbourhoods.isLeftToOthers(namespace) || (owner !== undefined && !context.isOurs(owner))) return undefined;
    return crawlViewOf(crawl, placement, facts, neighbourhoods.of(namespace).peers);
  };
  return {
    name: "crawl",
    kind: "Crawl",
    reconcile: createCrawlReconciler({
      crawls: caches.crawls,
      view,
      writeStatus: statusWriter(context, "Crawl", crawlNotes),
      clock,
    }),
    sources: [
      ...ownSources(caches, "Crawl", resyncMs),
      ...crawlNodeSources(caches, crawlsOf),
      ...outageSources(caches, crawlsAt),
      ...relatedSources(caches, "FederationPeer", inNamespaceOf(crawlsIn)),
      topicSource(neighbourhoods.peersChanged, crawlsIn),
      topicSource(facts.changes, (change) =>
        isAboutCrawls(change) || isAboutGroups(change) ? crawlsAt(change.node) : [],
      ),
    ],
  };
}

function isAboutCrawls({ kind, now, before }: FactChange): boolean {
  return kind === "federation" ? now?.crawls !== before?.crawls : kind === "pod" || kind === "crawls";
}
