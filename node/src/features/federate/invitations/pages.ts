/** The list of invitations with its forms, and the preview of a received one. Pure. */

import { isLoopbackUrl } from "../../../contract/identity/federation-url.ts";
import type { Invitation, InvitationOffer } from "../../../contract/identity/invitation.ts";
import { shortId } from "../../../contract/identity/peer-name.ts";
import type { InvitationError } from "../../../federation/invitations/errors.ts";
import type { NewInvitation } from "../../../federation/invitations/invitations.ts";
import type { InvitationFields, InvitationRow } from "../../../federation/invitations/issued-invitations.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { COPY_SCRIPT, copyButton } from "../../../web/ui/copy-button.ts";
import { errorNotice, formTokenField, joined, successNotice } from "../../../web/ui/elements.ts";
import { checkbox, selectField, textField } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { onceField } from "../../../web/ui/once-field.ts";
import { naming, shownName } from "../../../web/ui/slots.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { live } from "../peers/pages.ts";

export const INVITATION_TEXTS = catalog("invitations");

interface FormPage {
  readonly formToken: string;
  readonly refusal?: InvitationError | undefined;
  /** The collections of this archive that trusted peers can read. */
  readonly shared: readonly string[];
}

export interface InvitationsPage extends FormPage {
  readonly isAllowed: boolean;
  readonly rows: readonly InvitationRow[];
  /** Invitations that the configuration names, and why they are not accepted. */
  readonly unaccepted: readonly { readonly name: string; readonly reason: string }[];
  /** Is shown only once. */
  readonly created?: NewInvitation;
  /** The fields of a refused form. */
  readonly typed?: InvitationFields & { readonly invitation?: string };
  readonly offerable: readonly InvitationOffer[];
}

/** Followed by the name of a collection, it names its checkbox. */
const OFFER_PREFIX = "offer.";

export function sentInvitation(body: Readonly<Record<string, string>>): InvitationFields {
  const offers = Object.keys(body).flatMap((key) =>
    key.startsWith(OFFER_PREFIX) ? key.slice(OFFER_PREFIX.length) : [],
  );
  return { name: body["name"], expires: body["expires"], offers };
}

export function connectedPath(nodeId: string): string {
  return `/connected?id=${nodeId}`;
}

export function invitationsPage(page: InvitationsPage, language: Language): string {
  const t = INVITATION_TEXTS[language];
  const { created, rows } = page;
  const items = rows.map((row) => item(row, page.formToken, language));
  const list = html`<section><h2>${t.list.heading}</h2>${rows.length === 0 ? html`<p class="empty">${t.list.empty}</p>` : html`<ul class="plain changes">${items}</ul>`}</section>`;
  const forms = page.isAllowed
    ? html`${inviteForm(page, language)}${pasteForm(page, language)}`
    : html`<p>${t.errors.FORBIDDEN}</p>`;
  const isWaiting = page.refusal === undefined && rows.some(({ state }) => state === "open");
  const unaccepted = page.unaccepted.map(({ name, reason }) => html`<p>${t.unaccepted(name)} ${inEnglish(reason)}</p>`);
  const main = html`<h1>${t.title}</h1>${refusalNotice(page.refusal, language)}${unaccepted}
${created === undefined ? html`<p>${t.introduction}</p>${forms}` : shownOnce(created, language)}
${live(list, isWaiting)}
<p class="actions">${created && html`<a href="/invitations">${t.another}</a>`}<a href="/peers">${t.allPeers}</a></p>`;
  return pageOf({ language, title: t.title, main, query: "" });
}

function inviteForm({ formToken, typed = {}, shared, offerable }: InvitationsPage, language: Language): Html {
  const { invite: t, name } = INVITATION_TEXTS[language];
  const boxes = offerable.map((offer) =>
    checkbox(`${OFFER_PREFIX}${offer.name}`, offerText(offer, language), typed.offers?.includes(offer.name) === true),
  );
  const custody = offerable.some(({ dark }) => dark) ? html`<p class="hint">${t.custody}</p>` : undefined;
  const offers = html`<fieldset class="choices"><legend>${t.offers}</legend>${boxes}${custody}</fieldset>`;
  return html`<section><h2>${t.heading}</h2><p>${t.grants} ${collectionNames(shared.map(shownName), 0, language)}</p>
<form class="fields" method="post" action="/invitations">${formTokenField(formToken)}${onceField()}
${textField({ name: "name", label: name.label, hint: name.hint, value: typed.name })}
${selectField({ name: "expires", label: t.validFor }, Object.entries(t.lifetimes), { expires: typed.expires ?? "7d" })}
${boxes.length === 0 ? undefined : offers}<button>${t.submit}</button></form></section>`;
}

function offerText({ name, dark }: InvitationOffer, language: Language): Html {
  return dark ? naming(INVITATION_TEXTS[language].collections.restricted, name) : shownName(name);
}

function offersText(lead: string, offers: readonly (string | Html)[] = []): Html | undefined {
  return offers.length > 0 ? html`${lead} ${joined(offers, ", ")}` : undefined;
}

function pasteForm({ formToken, typed }: InvitationsPage, language: Language): Html {
  const t = INVITATION_TEXTS[language].paste;
  return html`<section><h2>${t.heading}</h2><form class="fields" method="post" action="/invitations/preview">${formTokenField(formToken)}
${textField({ name: "invitation", label: t.label, hint: t.hint, value: typed?.invitation, isRequired: true, isMultiline: true })}
<button>${t.submit}</button></form></section>`;
}

function shownOnce({ text, addresses, expires_at: expiresAt }: NewInvitation, language: Language): Html {
  const t = INVITATION_TEXTS[language].created;
  const reach = addresses.length === 0 ? t.noAddress : t.loopback;
  return html`${successNotice(t.send(FORMATS[language].dateTime(expiresAt)))}
<p><code class="url invitation" id="invitation-text">${text}</code></p>
<p>${copyButton("invitation-text", language)}</p>${COPY_SCRIPT}
${addresses.every(isLoopbackUrl) ? html`<p class="hint">${reach}</p>` : undefined}`;
}

function item(row: InvitationRow, formToken: string, language: Language): Html {
  const t = INVITATION_TEXTS[language].list;
  const { dateTime } = FORMATS[language];
  const { id, state, used_by: usedBy, author } = row;
  const label = usedBy?.name ?? (row.name || t.unnamed);
  const facts = joined([
    usedBy && t.usedAt(dateTime(usedBy.at)),
    state === "open" ? t.expiresAt(dateTime(row.expires_at)) : undefined,
    t.createdAt(dateTime(row.created_at)),
    offersText(
      t.offers,
      row.offers?.map((offer) => offerText(offer, language)),
    ),
    author,
    html`<code>${id}</code>`,
  ]);
  const title = usedBy === undefined ? label : html`<a href="${connectedPath(usedBy.node_id)}">${label}</a>`;
  const revoke = html`<form method="post" action="/invitations/revoke${REVIEW}">${formTokenField(formToken)}<input type="hidden" name="id" value="${id}">
<p class="actions"><button class="minor danger" aria-label="${t.revoke}: ${label} ${id}">${t.revoke}</button></p></form>`;
  return html`<li class="item"><div><b>${title}</b> <span class="mark">${t.states[state]}</span><span class="facts">${facts}</span></div>${state === "open" ? revoke : undefined}</li>`;
}

export interface PreviewPage extends FormPage {
  readonly invitation: Invitation;
  /** As pasted. */
  readonly text: string;
  /** As typed. */
  readonly name: string | undefined;
  /** By the clock of this archive. The inviter decides. */
  readonly isExpired: boolean;
}

export function previewPage(page: PreviewPage, language: Language): string {
  const { preview: t, name: field, errors } = INVITATION_TEXTS[language];
  const { name, node_id: nodeId, addresses, collections = [], more_collections: more = 0 } = page.invitation;
  const expiresAt = new Date(page.invitation.expires_at).toISOString();
  const shownAddresses = addresses.map(
    (address) => html`<br><code class="url">${URL.parse(address)?.href ?? address}</code>`,
  );
  const { restricted } = INVITATION_TEXTS[language].collections;
  const offered = page.invitation.offers?.map((offer) =>
    offer.dark ? restricted(offer.name) : (offer.title ?? offer.name),
  );
  const offers = offersText(t.offers, offered);
  const main = html`<h1>${t.heading}</h1>${refusalNotice(page.refusal, language) ?? errorNotice(page.isExpired ? errors.EXPIRED : undefined)}
<p><b>${t.from}</b><br><bdi class="url">${name || shortId(nodeId)}</bdi></p>
<p><b>${t.addresses}</b>${addresses.length === 0 ? html`<br>${t.noAddress}` : shownAddresses}</p>
<p><b>${t.nodeId}</b><br><code class="url">${nodeId}</code></p>
<p><b>${t.validUntil}</b><br>${FORMATS[language].dateTime(expiresAt)}</p>
<p class="hint">${t.caution}</p>
<h2>${t.effects}</h2><ul><li>${t.youMay} ${collectionNames(collections, more, language)}</li>
<li>${t.theyMay} ${collectionNames(page.shared.map(shownName), 0, language)}</li>${offers && html`<li>${offers}</li>`}<li>${t.limits}</li></ul>
<form class="fields" method="post" action="/invitations/accept">${formTokenField(page.formToken)}<input type="hidden" name="invitation" value="${page.text}">
${textField({ name: "name", label: field.label, hint: field.hint, value: page.name })}<button>${t.submit}</button></form>
<p><a href="/invitations">${t.cancel}</a></p>`;
  return pageOf({ language, title: t.heading, main, query: "" });
}

const SHOWN_COLLECTIONS = 20;

/** @param more - further collections whose names are not known */
function collectionNames(names: readonly (string | Html)[], more: number, language: Language): Html {
  const t = INVITATION_TEXTS[language].collections;
  const omitted = more + Math.max(0, names.length - SHOWN_COLLECTIONS);
  const shown = names.slice(0, SHOWN_COLLECTIONS).map((name) => html`<b class="url">${name}</b>`);
  return names.length === 0 ? html`${t.none}` : joined([...shown, omitted > 0 ? t.more(omitted) : undefined], ", ");
}

function refusalNotice(refusal: InvitationError | undefined, language: Language): Html | undefined {
  if (refusal === undefined) return undefined;
  const reason = "reason" in refusal.details ? html` ${inEnglish(String(refusal.details.reason))}` : undefined;
  return errorNotice(html`${INVITATION_TEXTS[language].errors[refusal.code]}${reason}`);
}
