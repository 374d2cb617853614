/** What peers offer, and the form for a new mirror. Pure. */

import type { MirrorOffer } from "../../../contract/reports/mirror-status.ts";
import { withoutOwner } from "../../../model/collections/copy-name.ts";
import type { MirrorFields } from "../../../model/input/mirror-fields.ts";
import { formTokenField, joined } from "../../../web/ui/elements.ts";
import { checkbox, hiddenFields, textField } from "../../../web/ui/form-controls.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf, unsavedInputGuard } from "../../../web/ui/layout.ts";
import { mirrorPath, peerPath } from "../../../web/ui/paths.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { MIRROR_TEXTS, type MirrorRefusal, mirrorInputs, mirrorRefusalNotice } from "./forms.ts";

export interface PeerOffers {
  readonly nodeId: string;
  /** Or why there is no list. */
  readonly offers: readonly MirrorOffer[] | "unreachable" | "unsupported";
}

export interface OffersView {
  readonly peerName: (nodeId: string) => string;
  /** Whether users may have mirrors. */
  readonly mayAdd: boolean;
  readonly formToken: string;
}

export interface OffersPage extends OffersView {
  readonly peers: readonly PeerOffers[];
  /** The offset of the next page. */
  readonly next: number | undefined;
}

export const OFFERS_PATH = "/mirrors/offers";
const SHOWN_TEXT_CHARS = 400;

export function offersPage(page: OffersPage, language: Language): string {
  const { offers: t, allMirrors, forbidden } = MIRROR_TEXTS[language];
  const sections = page.peers.map(
    (peer) =>
      html`<section><h2><a href="${peerPath(peer.nodeId)}"><bdi>${page.peerName(peer.nodeId)}</bdi></a></h2>${offerList(peer, page, language)}</section>`,
  );
  const noPeers = html`<p class="empty">${t.noPeers} <a href="/invitations">${t.invite}</a></p>`;
  const more = page.next === undefined ? undefined : html`<a href="${OFFERS_PATH}?offset=${page.next}">${t.more}</a>`;
  const main = html`<h1>${t.title}</h1>${page.mayAdd ? undefined : html`<p>${forbidden}</p>`}${sections.length === 0 ? noPeers : sections}
<p>${joined([more, html`<a href="/mirrors">${allMirrors}</a>`])}</p>`;
  return pageOf({ language, title: t.title, main, query: "" });
}

export function offerList({ nodeId, offers }: PeerOffers, view: OffersView, language: Language): Html {
  const t = MIRROR_TEXTS[language].offers;
  if (offers === "unsupported") return html`<p class="empty">${t.unsupported} <a href="/policy">${t.newPolicy}</a></p>`;
  if (offers === "unreachable") return html`<p class="empty">${t.unreachable}</p>`;
  if (offers.length === 0) return html`<p class="empty">${t.none}</p>`;
  return html`<ul class="plain changes entries">${offers.map((offer) => offerItem(offer, nodeId, view, language))}</ul>`;
}

const offerName = ({ title, collection }: MirrorOffer): string => title || withoutOwner(collection);

function offerItem(offer: MirrorOffer, peer: string, view: OffersView, language: Language): Html {
  const t = MIRROR_TEXTS[language];
  const { text, owner, dark } = offer;
  const facts = joined([
    t.size(offer.files, offer.bytes),
    owner === peer ? undefined : t.offers.ownedBy(view.peerName(owner)),
  ]);
  const description = text.length > SHOWN_TEXT_CHARS ? `${text.slice(0, SHOWN_TEXT_CHARS).toWellFormed()}…` : text;
  return html`<li><b><bdi>${offerName(offer)}</bdi></b>${dark ? html` <span class="mark">${t.dark}</span>` : undefined}<br><span class="facts">${facts}</span>
${description === "" ? undefined : html`<p><bdi>${description}</bdi></p>`}${dark ? html`<p class="hint">${t.darkHint}</p>` : undefined}${offerActions(offer, view, language)}</li>`;
}

function offerActions(offer: MirrorOffer, { mayAdd, formToken }: OffersView, language: Language): Html | undefined {
  const t = MIRROR_TEXTS[language].offers;
  const { owner: peer, collection, suggestedName: name, mirroredAs } = offer;
  if (mirroredAs !== undefined) {
    return html`<p>${t.mirroredAs(html`<a href="${mirrorPath(mirroredAs)}">${shownName(mirroredAs)}</a>`)}</p>`;
  }
  if (!mayAdd) return undefined;
  const chosen = { peer, collection, name };
  return html`<form class="entry-actions" method="post" action="/mirror/new">${formTokenField(formToken)}${hiddenFields(chosen)}
<button class="minor" aria-label="${t.add}: ${offerName(offer)}">${t.add}</button><a href="/mirror/new?${new URLSearchParams(chosen).toString()}" aria-label="${t.options}: ${offerName(offer)}">${t.options}</a></form>`;
}

export interface NewMirrorPage extends OffersView {
  readonly peer: string;
  readonly collection: string;
  readonly name: string;
  readonly fields: MirrorFields;
  readonly refusal: MirrorRefusal | undefined;
}

export function newMirrorPage(page: NewMirrorPage, language: Language): string {
  const t = MIRROR_TEXTS[language];
  const { peer, collection, name, fields, refusal } = page;
  const more = html`${(["takeOver", "indexOnly"] as const).map((one) => checkbox(one, t.labels[one], fields[one] === "true"))}`;
  const form = html`<form class="fields" method="post" action="/mirror/new"${refusal && html` data-unsaved`}>${formTokenField(page.formToken)}${hiddenFields({ peer, collection })}
${textField({ name: "name", label: t.labels.name, value: name, isRequired: true })}
${mirrorInputs(fields, language, false, more)}<button>${t.form.create}</button></form>${unsavedInputGuard(language)}`;
  const main = html`<h1>${t.form.newMirror}</h1>${mirrorRefusalNotice(refusal, language)}
<p>${t.follows(collection, html`<bdi>${page.peerName(peer)}</bdi>`)}</p>${page.mayAdd ? form : html`<p>${t.forbidden}</p>`}
<p><a href="${OFFERS_PATH}">${t.offers.link}</a></p>`;
  return pageOf({ language, title: t.form.newMirror, main, query: "" });
}
