/** Says in one sentence what the last crawl of a site found, as the reason for its state, such as `blocked` or `moved`. Pure. */
import type { SiteRun, StateCause } from "../../../../model/sites/site-history.ts";
import type { SiteStatus } from "../../../../model/sites/site-status.ts";
import { catalog } from "../../../../web/ui/catalog.ts";
import type { Language } from "../../../../web/ui/language.ts";

export const SITE_CARE_TEXTS = catalog("siteCare");

/**
 * The sentence that explains a site's state; empty before the first crawl. It is plain text and must be escaped, because it
 * can contain a URL that the crawled site has chosen, the target of a redirect.
 */
export function evidenceOf({ cause, lastRun }: Pick<SiteStatus, "cause" | "lastRun">, language: Language): string {
  if (lastRun === undefined) return "";
  return cause === undefined ? SITE_CARE_TEXTS[language].fine(lastRun.pages) : sentenceOf(cause, lastRun, language);
}

function sentenceOf(cause: StateCause, run: SiteRun, language: Language): string {
  const t = SITE_CARE_TEXTS[language].causes;
  if (cause === "no-response" && run.connection === "address-filtered") return t.privateAddress;
  if (cause === "no-response") return t[cause](run.connection ?? run.limit ?? "unreachable");
  if (cause === "error" || cause === "refused") return t[cause](String(run.status));
  if (cause === "redirect" || cause === "redirect-to-other-content") return t[cause](String(run.movedTo));
  if (cause === "failed-resources") return t[cause](run.failedResources + run.missingResources, run.resources);
  if (cause === "failed-pages") return t[cause](run.failedPages, run.pages);
  return cause === "limit" ? t[cause](run.pages) : t[cause];
}
