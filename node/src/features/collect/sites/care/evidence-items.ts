/** Says briefly what the last crawl of a site found, as the reason for its state, such as `blocked` or `moved`. Pure. */
import type { SiteRun, StateCause } from "../../../../model/sites/site-history.ts";
import { isLossCause, LOSS_REASONS, type LossCause } from "../../../../model/sites/site-losses.ts";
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
  if (cause === "no-response") return silenceSentence(run, language);
  if (cause === "error" || cause === "refused") return t[cause](String(run.status));
  if (cause === "redirect") return redirectSentence(run, language);
  if (cause === "redirect-to-other-content") return t[cause](String(run.movedTo));
  if (cause === "failed-resources") return t[cause](run.failedResources + run.missingResources, run.resources);
  if (cause === "failed-pages") return t[cause](run.failedPages, run.pages);
  if (cause === "menu-left-out") return t[cause](String(run.widerAddress));
  if (isLossCause(cause)) return lossSentence(cause, run, language);
  return cause === "limit" ? t[cause](run.pages) : t[cause];
}

function lossSentence(cause: LossCause, { loss }: SiteRun, language: Language): string {
  const t = SITE_CARE_TEXTS[language].causes;
  const { now = 0, normal = 0 } = loss ?? {};
  if (cause === "less-text") return t[cause](Math.round((100 * now) / Math.max(1, normal)));
  const reason = LOSS_REASONS.find((one) => one === loss?.reason) ?? (cause === "dead-pages" ? "various" : undefined);
  const sentence = t[cause](now, normal);
  return reason === undefined ? sentence : `${sentence} ${SITE_CARE_TEXTS[language].reasons[reason]}`;
}

function redirectSentence({ movedTo, problem, isUncompared }: SiteRun, language: Language): string {
  const t = SITE_CARE_TEXTS[language].causes;
  return (isUncompared === true || problem !== undefined ? t.uncomparedRedirect : t.redirect)(String(movedTo));
}

function silenceSentence({ connection, limit }: SiteRun, language: Language): string {
  const t = SITE_CARE_TEXTS[language].causes;
  return connection === "address-filtered" ? t.privateAddress : t["no-response"](connection ?? limit ?? "unreachable");
}
