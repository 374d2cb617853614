/** The changes of an owner that wait for consent, each with exactly what it would do. Pure. */

import type { CollectionRules } from "../../contract/collection-rules.ts";
import type { MirrorStatus, PendingConsent } from "../../contract/mirror-status.ts";
import { DAY_SECONDS } from "../../contract/time-units.ts";
import { formTokenField, table, urlText } from "../../web/ui/elements.ts";
import { type Html, html } from "../../web/ui/html.ts";
import type { Language } from "../../web/ui/language.ts";
import { TEXTS as COLLECTION_TEXTS } from "../collection-settings/pages.ts";
import { MIRROR_TEXTS } from "./forms.ts";

export interface ConsentView {
  readonly status: MirrorStatus;
  readonly peerName: (nodeId: string) => string;
  readonly formToken: string;
}

export function consentSection(view: ConsentView, language: Language): Html {
  const t = MIRROR_TEXTS[language].consent;
  const { name, pending, declined = [] } = view.status;
  const section = (heading: string, hint: string, changes: readonly PendingConsent[], more?: Html) => {
    const items = changes.map(
      (change) => html`<li>${detailsOf(change, view, language)}
<form method="post" action="/mirror/consent">${formTokenField(view.formToken)}<input type="hidden" name="name" value="${name}"><input type="hidden" name="id" value="${change.id}">
<p class="actions"><button>${t.accept}</button>${more}</p></form></li>`,
    );
    if (items.length === 0) return undefined;
    return html`<section><h2>${heading}</h2><p class="hint">${hint}</p><ul class="plain changes">${items}</ul></section>`;
  };
  const decline = html`<button class="minor" formaction="/mirror/decline">${t.decline}</button>`;
  return html`${section(t.heading, t.hint, pending, decline)}${section(t.declined, t.declinedHint, declined)}`;
}

function detailsOf(change: PendingConsent, { peerName }: ConsentView, language: Language): Html {
  const t = MIRROR_TEXTS[language].consent;
  switch (change.kind) {
    case "deletions":
      return html`<p>${t.deletions(change.files, change.bytes)}</p>${listOf(change.examples)}<p><strong>${MIRROR_TEXTS[language].lastCopy}</strong></p>`;
    case "fewerCopies": {
      const [from, to] = [change.from, change.to].map((one) =>
        t.copies(one.minCopies, one.targetCopies, one.maxCopies),
      );
      return html`<p>${t.fewerCopies}</p><p class="facts">${t.from}: ${from}<br>${t.to}: ${to}</p>`;
    }
    case "opening": {
      const { pages, restrictedFiles = 0 } = change;
      const files = change.files - restrictedFiles;
      const ended = pages + files > 0 ? html`<p>${t.ended(pages, files)}</p>` : undefined;
      const restricted = restrictedFiles > 0 ? html`<p>${t.restricted(restrictedFiles)}</p>` : undefined;
      return html`<p>${t.opening}</p>${differences(change.from, change.to, language)}${ended}${restricted}${listOf(change.examples)}`;
    }
    case "handover":
      return html`<p>${t.handover}</p>${listOf([`${peerName(change.peer)}: ${change.peer}`])}`;
    case "custodians":
      return html`<p>${t.custodians}</p>${listOf(change.added.map((nodeId) => `${peerName(nodeId)}: ${nodeId}`))}`;
  }
}

function differences(from: CollectionRules, to: CollectionRules, language: Language): Html {
  const { consent: t, labels } = MIRROR_TEXTS[language];
  const levels = COLLECTION_TEXTS[language].readers;
  const days = ({ embargoSeconds }: CollectionRules) => t.days(Math.ceil(embargoSeconds / DAY_SECONDS));
  const rows = [
    [labels.access, levels[from.access], levels[to.access]],
    [labels.embargo, days(from), days(to)],
  ].flatMap(([label, before, after]) =>
    before === after ? [] : html`<tr><th scope="row">${label}</th><td>${before}</td><td>${after}</td></tr>`,
  );
  const only = (title: string, one: CollectionRules, other: CollectionRules): Html | undefined => {
    const shared = new Set(linesOf(other));
    const lines = linesOf(one).filter((line) => !shared.has(line));
    return lines.length === 0 ? undefined : html`<p><b>${title}</b></p>${listOf(lines)}`;
  };
  return html`${rows.length === 0 ? undefined : table(t.opening, [labels.rule, t.from, t.to], rows)}${only(t.removedRules, from, to)}${only(t.addedRules, to, from)}`;
}

function linesOf({ exclude, visibilityRules = [] }: CollectionRules): readonly string[] {
  return [...exclude.map((address) => `exclude ${address}`), ...visibilityRules];
}

function listOf(texts: readonly string[]): Html | undefined {
  return texts.length === 0 ? undefined : html`<p class="facts">${texts.map((text) => html`${urlText(text)}<br>`)}</p>`;
}
