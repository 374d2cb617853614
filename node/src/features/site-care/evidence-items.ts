/** Says in one sentence why a site has its state. Pure. */
import type { SiteRun, StateCause } from "../../contract/site-history.ts";
import type { SiteStatus } from "../../contract/site-status.ts";
import { catalog } from "../../web/ui/catalog.ts";
import type { Language } from "../../web/ui/language.ts";

export const SITE_CARE_TEXTS = catalog("siteCare");

/** Plain text, which can contain a URL that the site has chosen. Empty before the first run. */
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
