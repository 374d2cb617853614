/** The page that changes the address of a site. It shows what the new address covers before anything is crawled. Pure. */
import { addressOfSite, isSinglePage, plainHost, type Site } from "../../../../contract/collections/site-address.ts";
import type { SiteRecord } from "../../../../contract/collections/site-record.ts";
import { catalog } from "../../../../web/ui/catalog.ts";
import { formTokenField } from "../../../../web/ui/elements.ts";
import { notSavedNotice } from "../../../../web/ui/entries.ts";
import { checkbox, hiddenFields, textField } from "../../../../web/ui/form-controls.ts";
import { type Html, html } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { pageOf } from "../../../../web/ui/layout.ts";
import { notesPath } from "../../../read/site-list/paths.ts";
import { shownAddress } from "../../../read/site-list/site-items.ts";
import type { AddressChange, NewAddress } from "./address-change.ts";
import { ADDRESS_PATH, addressPath } from "./paths.ts";

const TEXTS = catalog("siteAddress");

export interface AddressPreview extends NewAddress {
  readonly result: AddressChange["result"];
  /** The collection has a record for the new address already. */
  readonly isKnown: boolean;
  /** The user may allow the site's private networks for the new host too. */
  readonly offersNetworks: boolean;
}

export interface AddressForm {
  readonly record: SiteRecord;
  readonly formToken: string;
  readonly typed: string;
  readonly preview: AddressPreview | undefined;
  readonly isDeclared: boolean;
  /** The site is a part of a host, and redirects to the home page of that host. */
  readonly leadsHome: boolean;
  readonly refusal: string | undefined;
}

export function addressPage(page: AddressForm, language: Language): string {
  const t = TEXTS[language];
  const { record, typed, preview } = page;
  const { collection, address } = record;
  const field = { name: "to", label: t.label, hint: t.hint, value: typed, attributes: html`required maxlength="2048"` };
  const form = html`<form method="post" action="${ADDRESS_PATH}">${formTokenField(page.formToken)}${hiddenFields({ collection, host: address, shown: preview && typed })}
<div class="fields">${textField(field)}</div>${preview && effects(record, preview, language)}
<p class="actions"><button>${preview ? t.title : t.preview}</button><a href="${notesPath(collection, address)}">${t.cancel}</a></p></form>`;
  const main = html`<h1>${t.title}</h1><p class="site-evidence"><bdi>${record.title}</bdi> <span class="facts">${shownAddress(record)}</span></p>
${page.isDeclared ? html`<p class="notice">${t.declared}</p>` : html`${notSavedNotice(page.refusal, language)}${page.leadsHome ? html`<p class="notice">${t.toHomePage}</p>` : undefined}${form}`}`;
  return pageOf({ language, title: t.title, main, query: "" });
}

function coverage(old: Site, site: Site, language: Language): Html {
  const t = TEXTS[language];
  const shown = shownAddress(site);
  if (site.path !== undefined)
    return html`<p class="site-evidence">${isSinglePage(addressOfSite(site)) ? t.coversPage(shown) : t.coversFolder(shown)}</p>`;
  if (old.path === undefined) return html`<p class="site-evidence">${t.coversHost(shown)}</p>`;
  const warning = plainHost(old.host) === plainHost(site.host) ? t.ownHost : t.otherHost;
  return html`<p class="notice site-evidence"><b>${t.coversHost(shown)}</b> ${warning}</p>`;
}

function effects(
  record: SiteRecord,
  { site, url, result, isKnown, offersNetworks }: AddressPreview,
  language: Language,
): Html {
  const t = TEXTS[language];
  const isNew = result !== "same-site";
  const notes = [
    { continued: t.continued, replaced: t.replaced, "same-site": t.sameSite }[result],
    isNew && isKnown && t.known,
    isNew && (record.ignoreRobots === true || record.steps !== undefined) && t.losesPermissions,
    !offersNetworks &&
      record.networks !== undefined &&
      plainHost(site.host) !== plainHost(record.host) &&
      t.losesNetworks,
  ];
  return html`<h2>${t.effects}</h2>${isNew ? coverage(record, site, language) : undefined}
<ul>${notes.flatMap((note) => (note ? html`<li>${note}</li>` : []))}</ul><p><a href="${url}" rel="noreferrer">${t.open}</a></p>
${offersNetworks ? html`<div class="fields">${checkbox("keepNetworks", t.keepNetworks(site.host), false, t.keepNetworksHint)}</div>` : undefined}`;
}

/** For several sites that are to be followed: each proposed address, with a link to its form. */
export function movedSitesPage(
  collection: string,
  sites: readonly { readonly record: SiteRecord; readonly proposed: Site | undefined }[],
  language: Language,
): string {
  const t = TEXTS[language];
  const items = sites.map(
    ({ record, proposed }) =>
      html`<section><h2 class="site-evidence"><bdi>${record.title ?? shownAddress(record)}</bdi></h2>${proposed ? coverage(record, proposed, language) : html`<p>${t.noProposal}</p>`}
<p><a href="${addressPath(collection, record.address)}">${t.title}</a></p></section>`,
  );
  const main = html`<h1>${t.several}</h1>${items}<p><a href="${notesPath(collection)}">${t.cancel}</a></p>`;
  return pageOf({ language, title: t.several, main, query: "" });
}
