/** The pages before and after the withdrawal of a file. Pure. */

import type { BlobInfo } from "../../../../archive/archive.ts";
import type { RemovedCopies } from "../../../../model/collections/effects.ts";
import { type FileOrigin, listedName } from "../../../../model/files/file-origin.ts";
import { catalog } from "../../../../web/ui/catalog.ts";
import { formTokenField, joined, urlText } from "../../../../web/ui/elements.ts";
import { type Html, html } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { pageOf } from "../../../../web/ui/layout.ts";
import { filesPath, viewLink } from "../../../../web/ui/paths.ts";
import { originText } from "../../../read/collection-pages/origin-items.ts";
import {
  effectsSection,
  PREVIEW_TEXTS,
  removedCopiesSection,
  type ShownEffects,
} from "../../change-previews/effect-items.ts";
import { trashChoice } from "../../trash/pages.ts";

export const WITHDRAW_TEXTS = catalog("withdrawals");

export interface WithdrawPage {
  readonly collection: string;
  readonly file: BlobInfo;
  readonly origin: FileOrigin;
  readonly peerName: (nodeId: string) => string;
  readonly effects: ShownEffects;
  readonly mayAskPeers: boolean;
  readonly formToken: string;
}

export function withdrawPage(
  { collection, file, origin, peerName, effects, mayAskPeers, formToken }: WithdrawPage,
  language: Language,
): string {
  const t = WITHDRAW_TEXTS[language];
  const { hash, filename = `${hash.slice(0, 16)}…` } = file;
  const main = html`<h1>${t.file.heading(urlText(listedName(filename, origin)))}</h1>
${origin.kind === "unknown" ? undefined : html`<p class="facts">${originText(origin, peerName, language)}</p>`}
${effectsSection(effects, language)}
<form class="fields" method="post" action="/withdraw">${formTokenField(formToken)}
<input type="hidden" name="collection" value="${collection}"><input type="hidden" name="hash" value="${hash}">
${reasonField(t.file.reasonHint, language)}
${trashChoice(language)}
${mayAskPeers ? askPeersField(language) : undefined}
<button class="danger">${t.submit}</button></form>`;
  return pageOf({ language, title: t.file.title, main, query: "" });
}

interface OtherFilesPage {
  readonly collection: string;
  readonly files: readonly {
    readonly collection: string;
    readonly hash: string;
    /** Absent if the user may not withdraw it. */
    readonly name: string | undefined;
  }[];
  readonly isCut: boolean;
}

export function otherFilesPage(
  { collection, files, isCut }: OtherFilesPage,
  language: Language,
  removed?: RemovedCopies,
): string {
  const t = WITHDRAW_TEXTS[language].file;
  const items = files.map(({ collection, hash, name }) => {
    const link =
      name && html`<a href="/withdraw?collection=${collection}&amp;hash=${hash}">${t.heading(urlText(name))}</a>`;
    return html`<li>${link ?? urlText(hash)} (${viewLink(collection, language)})</li>`;
  });
  const main = html`<h1>${t.done}</h1>
${items.length === 0 ? undefined : html`<p class="notice">${t.stillShown}</p><ul>${items}</ul>`}
${isCut ? html`<p class="notice">${PREVIEW_TEXTS[language].notes["other-files-cut"]()}</p>` : undefined}
${removed && removedCopiesSection(removed, language)}
<p><a href="${filesPath(collection)}">${t.back}</a></p>`;
  return pageOf({ language, title: t.done, main, query: "" });
}

/** Names the collections to which the withdrawal does not apply. */
export function othersNotice(
  text: (links: Html) => Html,
  names: readonly string[],
  language: Language,
): Html | undefined {
  if (names.length === 0) return undefined;
  const links = names.map((name) => viewLink(name, language));
  return html`<p class="notice">${text(html`${joined(links, ", ")}`)}</p>`;
}

export function reasonField(hint: string, language: Language): Html {
  return html`<label for="reason">${WITHDRAW_TEXTS[language].reason}</label>
<input id="reason" name="reason" required maxlength="500" aria-describedby="reason-hint">
<p class="hint" id="reason-hint">${hint}</p>`;
}

export function askPeersField(language: Language): Html {
  const t = WITHDRAW_TEXTS[language];
  return html`<label class="tick"><input type="checkbox" name="ask" aria-describedby="ask-hint"> ${t.askPeers}</label>
<p class="hint" id="ask-hint">${t.askPeersHint("/withdrawal-requests")}</p>`;
}
