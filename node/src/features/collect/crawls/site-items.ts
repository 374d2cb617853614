/** The sites of collections' lists in a list of crawls: one item for each collection. Pure. */
import type { ActiveSite } from "../../../collect/site-care/site-runs.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { urlText } from "../../../web/ui/elements.ts";
import { Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { notesPath } from "../../read/site-list/paths.ts";

const TEXTS = catalog("crawls");
const SHOWN_SITES = 20;

export interface CrawledSites {
  readonly active: readonly ActiveSite[];
  /** The collections that have sites which are crawled, now or at other times. */
  readonly collections: readonly string[];
}

/** Whether its crawl goes on without user action. */
export const isUnderWay = ({ obstacle }: ActiveSite): boolean => (obstacle?.kind ?? "browser") === "browser";

export function siteItems(
  { active, collections }: CrawledSites,
  language: Language,
  shown = SHOWN_SITES,
): readonly Html[] {
  const t = TEXTS[language];
  const line = ({ address, pages, obstacle }: ActiveSite) =>
    html`<p class="facts">${urlText(address)} · ${obstacle ? t.obstacles[obstacle.kind](obstacle.subject) : t.pages(pages)}</p>`;
  const byCollection = Map.groupBy(active, ({ collection }) => collection);
  return [...new Set([...byCollection.keys(), ...collections])].map((collection) => {
    const own = byCollection.get(collection) ?? [];
    const running = own.filter(isUnderWay).length;
    return html`<li${running > 0 ? new Html(" data-running") : undefined}><b><a href="${notesPath(collection)}">${shownName(collection)}</a></b>
<p>${t.list.sitesRunning(running)}</p>${own.slice(0, shown).map(line)}
${own.length > shown ? html`<p class="facts">${t.moreSeeds(own.length - shown)}</p>` : undefined}</li>`;
  });
}
