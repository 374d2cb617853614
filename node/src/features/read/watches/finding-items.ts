/** One finding, as feeds and the page of a feed show it. Pure. */
import type { Finding, Findings } from "../../../archive/services/watch-service.ts";
import { joined, urlText } from "../../../web/ui/elements.ts";
import { clockOf, FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, markedText } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { COMPARE_TEXTS } from "../compare/compare-items.ts";
import { capturePathOf, comparePathOf, type Subject } from "./paths.ts";
import { TEXTS } from "./watch-items.ts";

/** What a list of findings leaves out. */
export function limitsOf(
  { subject, isComplete, hasOlder }: Pick<Findings, "isComplete" | "hasOlder"> & { readonly subject: Subject },
  language: Language,
): readonly string[] {
  const t = TEXTS[language];
  const kind = subject.url === undefined ? "search" : "page";
  return [...(isComplete ? [] : [t.lacking[kind]]), ...(hasOlder ? [t.older[kind]] : [])];
}

/** Plain text, with the zone. */
export function timeText(timestamp: string, language: Language): string {
  return `${FORMATS[language].day(timestamp)}, ${clockOf(timestamp).slice(0, 5)} UTC`;
}

/** What happened to the response as a whole. */
export function responseFacts({ status, redirect }: Finding, language: Language): readonly string[] {
  return [
    ...(status === undefined ? [] : [COMPARE_TEXTS[language].statusChanged(status.before, status.after)]),
    ...(redirect === undefined ? [] : [TEXTS[language].redirects(redirect)]),
  ];
}

/** What the finding does not cover. */
export function caveatsOf({ kind, compared }: Finding, language: Language): readonly string[] {
  const t = TEXTS[language];
  if (kind === "uncompared") return [t.uncompared];
  return compared === undefined ? [] : [t.compared[compared]];
}

export function findingTitle({ kind, title, url, timestamp }: Finding, language: Language): string {
  if (kind === "match") return title || url;
  const happened = TEXTS[language].happened[kind](timeText(timestamp, language));
  return title === "" ? happened : `${happened}: ${title}`;
}

/** @param linkTo - makes the address of a path */
export function findingBody(finding: Finding, linkTo: (path: string) => string, language: Language): Html {
  const t = TEXTS[language];
  const { kind, url, timestamp, snippet = "", added = [], removed = [], morePassages = 0 } = finding;
  const facts = responseFacts(finding, language).map((fact) => html`<p>${fact}</p>`);
  const notes = [...(morePassages > 0 ? [t.morePassages(morePassages)] : []), ...caveatsOf(finding, language)];
  const compare = comparePathOf(finding);
  const links = [
    html`<a href="${linkTo(capturePathOf(finding))}">${t.capture(FORMATS[language].dateTime(timestamp))}</a>`,
    compare && html`<a href="${linkTo(compare)}">${t.compare}</a>`,
  ];
  return html`${facts}${kind === "match" ? html`<p class="facts">${urlText(url)}</p>` : undefined}${snippet === "" ? undefined : html`<p>${markedText(snippet)}</p>`}${removed.map((text) => html`<p class="passage removed"><b>${t.removed}</b> <del>${text}</del></p>`)}${added.map((text) => html`<p class="passage added"><b>${t.added}</b> <ins>${text}</ins></p>`)}${notes.map((note) => html`<p class="facts">${note}</p>`)}<p class="facts">${joined(links)}</p>`;
}
