/**
 * Renders the three sections about a capture: what its file claims, what this archive knows, and what holders attest. The
 * page "About this capture" and the summary in the evidence download both use them. Pure.
 */
import { catalog } from "../../../web/ui/catalog.ts";
import { urlText } from "../../../web/ui/elements.ts";
import { clockOf, FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import type { CaptureFacts, HolderFacts } from "./schemas.ts";

export const ABOUT_TEXTS = catalog("about");

export type Fact = readonly [name: string, value: Part];

export const factList = (facts: readonly Fact[]): Html =>
  html`<dl>${facts.map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;

export function factSections(facts: CaptureFacts, language: Language): Html {
  const t = ABOUT_TEXTS[language];
  const { day } = FORMATS[language];
  const { arrival, from, since } = facts;
  const came = from === undefined ? t.arrivals[arrival] : t.fromPartner(isolated(from));
  return html`<section class="box"><h2>${t.claims}</h2>${factList(claimsOf(facts, language))}
<p class="hint">${t.claimsHint}</p></section>
<section class="box"><h2>${t.knows}</h2><p>${came} ${t.heldHere(day(since))}</p>
${factList(measuresOf(facts, language))}</section>
<section class="box"><h2>${t.attest}</h2>${attested(facts, language)}</section>`;
}

function claimsOf(facts: CaptureFacts, language: Language): readonly Fact[] {
  const t = ABOUT_TEXTS[language];
  const { url, timestamp, software, status, contentType, contentEncoding, location } = facts;
  const header = (name: string, value: string): readonly Fact[] => (value === "" ? [] : [[name, urlText(value)]]);
  return [
    [t.address, urlText(url)],
    [t.captured, `${FORMATS[language].day(timestamp)}, ${clockOf(timestamp)} UTC`],
    [t.software, software === undefined ? t.noSoftware : html`<bdi>${software}</bdi>`],
    [t.status, status],
    ...header(t.contentType, contentType),
    ...header(t.contentEncoding, contentEncoding),
    ...header(t.location, location),
  ];
}

function measuresOf({ sizeBytes, sha256 }: CaptureFacts, language: Language): readonly Fact[] {
  const t = ABOUT_TEXTS[language];
  return [
    [t.size, FORMATS[language].size(sizeBytes)],
    ["SHA-256", html`<code>${sha256}</code>`],
  ];
}

/**
 * Renders what the holders attest. Warnings, such as a holder with different content, come before the holders that agree,
 * because a reader may stop at the first good news.
 */
function attested({ holders, gap }: CaptureFacts, language: Language): Html {
  const t = ABOUT_TEXTS[language];
  const { day } = FORMATS[language];
  const byDay = (field: "since" | "otherSince") => {
    const dated = holders.flatMap((holder) => (holder[field] === undefined ? [] : { holder, time: holder[field] }));
    dated.sort((one, other) => one.time.localeCompare(other.time));
    return Array.from(
      Map.groupBy(dated, ({ time }) => day(time)),
      ([date, group]) =>
        [
          namesOf(
            group.map(({ holder }) => holder),
            language,
          ),
          group.length,
          date,
        ] as const,
    );
  };
  const warning = (text: string) => html`<p class="notice">${text}</p>`;
  const agreeing = byDay("since");
  const remark = (text: (names: string, count: number) => string, group: readonly HolderFacts[]) =>
    group.length === 0 ? [] : [html`<li>${text(namesOf(group, language), group.length)}</li>`];
  const others = [
    ...remark(
      t.variant,
      holders.filter(({ hasVariant }) => hasVariant),
    ),
    ...(["missing", "unreadable", "unable", "silent"] as const).flatMap((state) =>
      remark(
        t.states[state],
        holders.filter((holder) => holder.state === state),
      ),
    ),
  ];
  return html`${byDay("otherSince").map((group) => warning(t.different(...group)))}
${gap && warning((gap.days < 0 ? t.futureGap : t.gap)(day(gap.until), Math.abs(gap.days)))}
${agreeing.length === 0 ? html`<p class="verdict">${t.nobody}</p>` : agreeing.map((group) => html`<p class="verdict">${t.same(...group)}</p>`)}
${others.length === 0 ? undefined : html`<ul>${others}</ul>`}
<p class="hint">${t.meaning}</p>`;
}

function namesOf(holders: readonly HolderFacts[], language: Language): string {
  const names = holders.flatMap(({ name }) => (name === undefined ? [] : isolated(name)));
  const unnamed = holders.length - names.length;
  return FORMATS[language].list(unnamed === 0 ? names : [...names, ABOUT_TEXTS[language].unnamed(unnamed)]);
}

/**
 * Wraps a name in a right-to-left script in Unicode isolation marks. Without them, the name would reorder the sentence around
 * it.
 */
function isolated(name: string): string {
  return /[\u0590-\u08ff]/.test(name) ? `\u2068${name}\u2069` : name;
}
