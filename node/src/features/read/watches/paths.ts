/** The paths of feeds and watches. Pure. */
import type { Finding } from "../../../archive/services/watch-service.ts";
import { ALL_ARCHIVES } from "../../../contract/collections/replay-path.ts";
import { type Language, tagOf } from "../../../web/ui/language.ts";
import { comparePath, pagePath } from "../../../web/ui/paths.ts";

/** Feed readers store this path, so it never changes. */
export const FEED_PATH = "/_feed";
export const WATCH_PATH = "/_watch";
export const WATCHES_PATH = "/_watches";
export const WATCH_FORM_PATH = "/_watches/edit";

/** A page, by `url`, or a search, by `q`. */
export interface Subject {
  readonly url?: string | undefined;
  readonly q?: string | undefined;
  /** Absent: all that the reader may see. */
  readonly collection?: readonly string[] | undefined;
  readonly from?: string | undefined;
  readonly to?: string | undefined;
}

export function subjectQuery({ collection = [], ...subject }: Subject): string {
  const params = new URLSearchParams();
  for (const name of ["url", "q", "from", "to"] as const) if (subject[name]) params.set(name, subject[name]);
  for (const name of collection.toSorted()) params.append("collection", name);
  return params.toString();
}

/** Feed readers do not say which language their user reads. */
export function feedPath(subject: Subject, language: Language): string {
  return `${FEED_PATH}?${subjectQuery(subject)}${tagOf(language) === "en" ? "" : `&lang=${tagOf(language)}`}`;
}

export function watchPath(subject: Subject): string {
  return `${WATCH_PATH}?${subjectQuery(subject)}`;
}

export function capturePathOf({ collection, timestamp, url }: Finding): string {
  return pagePath(collection, timestamp, url);
}

export function comparePathOf({ collection, url, timestamp, before }: Finding): string | undefined {
  if (before === undefined) return undefined;
  return comparePath(before.collection === collection ? collection : ALL_ARCHIVES, url, before.timestamp, timestamp);
}

/** The page that shows best what was found. */
export function findingPath(finding: Finding): string {
  return (finding.kind === "match" ? undefined : comparePathOf(finding)) ?? capturePathOf(finding);
}
