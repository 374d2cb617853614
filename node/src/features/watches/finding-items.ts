/** One finding, as feeds and the page of a feed show it. Pure. */
import type { Finding } from "../../archive/services/watch-service.ts";
import { joined, urlText } from "../../web/ui/elements.ts";
import { FORMATS } from "../../web/ui/formats.ts";
import { type Html, html, markedText } from "../../web/ui/html.ts";
import type { Language } from "../../web/ui/language.ts";
import { capturePathOf, comparePathOf } from "./paths.ts";
import { TEXTS } from "./watch-items.ts";

export function findingTitle({ kind, title, url, timestamp }: Finding, language: Language): string {
  if (kind === "match") return title || url;
  const happened = TEXTS[language].happened[kind](FORMATS[language].day(timestamp));
  return title === "" ? happened : `${happened}: ${title}`;
}

/** @param linkTo - makes the address of a path */
export function findingBody(finding: Finding, linkTo: (path: string) => string, language: Language): Html {
  const t = TEXTS[language];
  const { kind, url, timestamp, snippet = "", added = [], removed = [] } = finding;
  const compare = comparePathOf(finding);
  const links = [
    html`<a href="${linkTo(capturePathOf(finding))}">${t.capture(FORMATS[language].dateTime(timestamp))}</a>`,
    compare && html`<a href="${linkTo(compare)}">${t.compare}</a>`,
  ];
  return html`${kind === "match" ? html`<p class="facts">${urlText(url)}</p>` : undefined}${snippet === "" ? undefined : html`<p>${markedText(snippet)}</p>`}${removed.map((text) => html`<p class="passage removed"><b>${t.removed}</b> <del>${text}</del></p>`)}${added.map((text) => html`<p class="passage added"><b>${t.added}</b> <ins>${text}</ins></p>`)}<p class="facts">${joined(links)}</p>`;
}
