/**
 * The form on a crawl's page that adds the crawl's seeds (start URLs) to the collection's list of sites, where each is then
 * crawled by itself at the chosen frequency. Pure.
 */
import type { CrawlStatus } from "../../../../collect/crawl/crawl-service.ts";
import { formTokenField } from "../../../../web/ui/elements.ts";
import { hiddenFields, selectField } from "../../../../web/ui/form-controls.ts";
import { type Html, html } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { FROM_CRAWL_PATH } from "./paths.ts";
import { frequencyOptions, TABLE_TEXTS } from "./state-items.ts";

export function seedsToSitesForm(crawl: CrawlStatus, formToken: string, language: Language): Html {
  const t = TABLE_TEXTS[language].fromCrawl;
  const same = crawl.settings.schedule === undefined ? [] : [["", t.same] as const];
  const field = { name: "frequency", id: "site-frequency", label: t.frequency };
  return html`<div><form class="fields" method="post" action="${FROM_CRAWL_PATH}">${formTokenField(formToken)}${hiddenFields({ id: crawl.id })}
${selectField(field, [...same, ...frequencyOptions(language)], {})}
<button class="minor">${t.submit}</button><p class="hint">${t.hint}</p></form></div>`;
}
