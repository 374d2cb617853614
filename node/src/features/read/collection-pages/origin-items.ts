/** Says how a file came into its collection. Pure. */

import type { FileOrigin } from "../../../model/files/file-origin.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import type { Language } from "../../../web/ui/language.ts";

export function originText(origin: FileOrigin, peerName: (nodeId: string) => string, language: Language): string {
  const t = catalog("collections")[language].origins;
  const { kind, author, crawl, source = "", peer = "", collectedBy = peer, via = "policy" } = origin;
  if (kind === "upload") return author === undefined ? t.upload : t.uploadBy(author);
  if (kind === "crawl") return crawl === undefined ? t.fetched : t.crawl(crawl);
  if (kind === "source") return t.source(source);
  if (kind === "other-archive") return t.peer.policy(origin.archive ?? "");
  return kind === "peer" ? { ...t.peer, restore: t.peer.policy }[via](peerName(collectedBy)) : t.unknown;
}
