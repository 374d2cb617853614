/** The pages of a citation: the capture with its references, what was found in its place, and the form for a link. Pure. */

import { ALL_ARCHIVES } from "../../../contract/collections/replay-path.ts";
import { catalog, type Texts } from "../../../web/ui/catalog.ts";
import { COPY_SCRIPT, copyButton } from "../../../web/ui/copy-button.ts";
import { errorNotice, successNotice, urlText } from "../../../web/ui/elements.ts";
import { clockOf, FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { FRAGMENT_SCRIPT, pageOf } from "../../../web/ui/layout.ts";
import { isIncomplete, missingNotice, type WithMissing } from "../../../web/ui/missing-archives.ts";
import { aboutPath, CITE_PATH, calendarPath, pagePath, viewLink } from "../../../web/ui/paths.ts";
import { PROBLEM_TEXTS } from "../../../web/ui/problem-page.ts";
import type { Citation } from "./link.ts";
import type { Copy, Resolution } from "./resolve.ts";

export const CITATION_TEXTS = catalog("citations");

/** It has no digest if a new citation is asked for. */
export type Asked = Omit<Citation, "digest"> & { readonly digest?: string };

export interface References {
  readonly link: string;
  /** On one line. The URL if the capture has none. */
  readonly title: string;
  /** As the page declares them. */
  readonly authors: readonly string[];
  readonly published: string | undefined;
  /** Without an extension. */
  readonly fileName: string;
  readonly apa: Html;
  readonly chicago: Html;
  readonly bibtex: string;
  readonly ris: string;
}

export interface CitedCollection {
  readonly name: string;
  /** The node id of its owner, if it is a mirror. */
  readonly owner: string | undefined;
}

interface Names {
  readonly peerName: (nodeId: string) => string;
  /** Absent if the copy is not in a collection of this archive. */
  readonly collectionOf: (copy: Copy) => CitedCollection | undefined;
}

interface CitationPage extends Names {
  readonly copy: Copy;
  /** Of the permanent link. */
  readonly path: string;
  readonly references: References;
  /** The reader came with a digest, and it matches. */
  readonly isVerified: boolean;
}

type UnresolvedPage = Exclude<Resolution, { kind: "found" }> & Names & { readonly asked: Asked };

export function citationPage(page: CitationPage, language: Language): string {
  const t = CITATION_TEXTS[language];
  const { copy, path, references, isVerified } = page;
  const title = isVerified ? t.citedTitle : t.citeTitle;
  const heading = (name: string, id: string, link?: Html) =>
    html`<div class="heading"><h2>${name}</h2>${link}${copyButton(id, language, name)}</div>`;
  const file = (name: string, format: "bibtex" | "ris") =>
    html`${heading(name, format, html`<a href="${path}&amp;format=${format}" rel="nofollow">${t.download(name)}</a>`)}
<pre class="reference" id="${format}">${references[format]}</pre>`;
  const main = html`<h1>${title}</h1>
${isVerified ? successNotice(t.matches) : undefined}
<section class="box"><h2><bdi>${references.title}</bdi></h2>
${copyFacts(copy, page, language)}
${openLink(copy, t.open, language)}${aboutLink(copy, language)}</section>
${copy.isRestricted ? html`<p class="notice">${copy.heldBy === undefined ? t.restricted : t.maybeRestricted}</p>` : undefined}
${heading(t.link, "permanent-link")}
<p class="reference" id="permanent-link"><a href="${path}">${references.link}</a></p>
<p class="hint">${t.linkHint(CITE_PATH)}</p>
${declaredHint(references, language)}${heading("APA", "apa")}
<p class="reference" id="apa">${references.apa}</p>
${heading("Chicago", "chicago")}
<p class="reference" id="chicago">${references.chicago}</p>
${file("BibTeX", "bibtex")}
${file("RIS", "ris")}${COPY_SCRIPT}${FRAGMENT_SCRIPT}`;
  return framed(title, main, language);
}

function declaredHint({ authors, published }: References, language: Language): Html | undefined {
  if (authors.length === 0 && published === undefined) return undefined;
  const names = authors.length === 0 ? undefined : html`<bdi>${authors.join(", ")}</bdi>`;
  return html`<p class="hint">${CITATION_TEXTS[language].declared(names, published)}</p>`;
}

export function unresolvedPage(page: UnresolvedPage & WithMissing, language: Language): string {
  const t = CITATION_TEXTS[language];
  const { asked, kind, others, peerCount } = page;
  const { unanswered } = PROBLEM_TEXTS[language].kinds;
  const absent = isIncomplete(page)
    ? { ...unanswered, text: unanswered.advice }
    : t.problems[asked.digest === undefined ? "notCitable" : "absent"];
  const { title, text } = kind === "absent" ? absent : t.problems[kind];
  const other = (copy: Copy) => html`<section class="box"><h3>${t.others[differenceOf(copy, asked)]}</h3>
${copyFacts(copy, page, language)}
${openLink(copy, kind === "unconfirmed" ? t.open : t.openOther, language)}</section>`;
  const main = html`<h1>${title}</h1>
${errorNotice(text)}${missingNotice(page, language)}
<h2>${asked.digest === undefined ? t.requested : t.citedTitle}</h2>
<div class="box">${facts(asked, [], language)}</div>
${others.length === 0 ? undefined : html`<h2>${t.instead}</h2>${others.map(other)}`}
${peerCount === undefined ? undefined : html`<p>${t.searched(peerCount)} ${t.elsewhere}</p>`}
<p class="actions"><a href="${calendarPath(ALL_ARCHIVES, asked.url)}" rel="nofollow">${t.allCaptures}</a> <a href="${CITE_PATH}">${t.pasteTitle}</a></p>`;
  return framed(title, main, language);
}

export function pastePage(typed: string, isInvalid: boolean, language: Language): string {
  const t = CITATION_TEXTS[language];
  const main = html`<h1>${t.pasteTitle}</h1>
<p>${t.pasteText}</p>
${errorNotice(isInvalid ? t.invalid : undefined)}
<form action="${CITE_PATH}"><label for="link">${t.pasteLabel}</label>
<textarea id="link" name="link" rows="5" required autocapitalize="none" spellcheck="false">${typed}</textarea>
<button>${t.pasteButton}</button></form>
<p class="hint">${t.pasteHint}</p>`;
  return framed(t.pasteTitle, main, language);
}

function framed(title: string, main: Html, language: Language): string {
  return pageOf({ language, title, query: "", main: html`<div class="citation">${main}</div>` });
}

function differenceOf(copy: Copy, { timestamp, digest }: Asked): keyof Texts["citations"]["others"] {
  if (copy.isRedirect) return "redirect";
  if (digest === undefined) return "otherTime";
  if (copy.timestamp === timestamp) return copy.digest === digest ? "unconfirmed" : "otherContent";
  return copy.digest === digest ? "sameContent" : "otherTimeAndContent";
}

function openLink({ shownIn, isPassedOver, timestamp, url }: Copy, label: string, language: Language): Html {
  if (isPassedOver === true) return html`<p>${CITATION_TEXTS[language].passedOver}</p>`;
  if (shownIn === undefined) return html`<p>${CITATION_TEXTS[language].notShown}</p>`;
  return html`<p><a class="open" href="${pagePath(shownIn, timestamp, url)}">${label}</a></p>`;
}

function aboutLink({ shownIn, timestamp, url, digest }: Copy, language: Language): Html | undefined {
  if (shownIn === undefined) return undefined;
  return html`<p>${CITATION_TEXTS[language].about(aboutPath(shownIn, timestamp, url, digest))}</p>`;
}

type Fact = readonly [name: string, value: Part];

function copyFacts(copy: Copy, { peerName, collectionOf }: Names, language: Language): Html {
  const t = CITATION_TEXTS[language];
  const { heldBy, status, sizeBytes, isTruncated } = copy;
  const size = FORMATS[language].size(sizeBytes);
  const { name, owner } = collectionOf(copy) ?? {};
  const more: readonly Fact[] = [
    [t.size, isTruncated ? t.truncated(size) : size],
    ...(status === 200 ? [] : [[t.status, status] as const]),
    ...(name === undefined ? [] : [[t.collection, viewLink(name, language)] as const]),
    ...(owner === undefined ? [] : [[t.owner, html`<bdi>${peerName(owner)}</bdi>`] as const]),
    [t.heldBy, heldBy === undefined ? t.here : html`<bdi>${peerName(heldBy)}</bdi>`],
  ];
  return facts(copy, more, language);
}

function facts({ url, timestamp, digest }: Asked, more: readonly Fact[], language: Language): Html {
  const t = CITATION_TEXTS[language];
  const all: readonly Fact[] = [
    [t.address, urlText(url)],
    [t.captured, `${FORMATS[language].day(timestamp)}, ${clockOf(timestamp)} UTC`],
    ...(digest === undefined ? [] : [[t.digest, html`<code>${digest}</code>`] as const]),
    ...more,
  ];
  return html`<dl>${all.map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;
}
