/**
 * The confirmation page for "Accept" on sites whose start page now shows unrelated content, as after a takeover of the domain.
 * Accepting cannot be undone: later crawls are compared with the new content, and no longer with the old. Pure.
 */
import type { SiteRecord } from "../../../../contract/collections/site-record.ts";
import { formTokenField } from "../../../../web/ui/elements.ts";
import { hiddenFields } from "../../../../web/ui/form-controls.ts";
import { html } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { pageOf } from "../../../../web/ui/layout.ts";
import { shownAddress } from "../../../read/site-list/site-items.ts";
import { aboutSite, CHANGE_PATH, COMPARISON_PATH, tablePath } from "./paths.ts";
import { type StaffPlace, TABLE_TEXTS } from "./state-items.ts";

export interface Acceptance extends Pick<StaffPlace, "collection" | "formToken" | "view"> {
  /** The addresses of all sites that the user has selected for "Accept", including those that need no confirmation. */
  readonly sites: readonly string[];
  readonly replaced: readonly SiteRecord[];
}

export function acceptancePage(page: Acceptance, language: Language): string {
  const { acceptance: t, state } = TABLE_TEXTS[language];
  const { collection, view } = page;
  const items = page.replaced.map(
    (site) =>
      html`<li class="site-evidence"><bdi>${site.title}</bdi> ${shownAddress(site)} · <a href="${aboutSite(COMPARISON_PATH, collection, site.address)}">${state.compare}</a></li>`,
  );
  const fields = { collection, ...view, sites: page.sites.join(" "), do: "accept", confirmed: true };
  const main = html`<h1>${t.title}</h1><p>${t.effect}</p><ul>${items}</ul>
<form method="post" action="${CHANGE_PATH}">${formTokenField(page.formToken)}${hiddenFields(fields)}
<p class="actions"><button>${t.confirm}</button><a href="${tablePath(collection, view)}">${t.cancel}</a></p></form>`;
  return pageOf({ language, title: t.title, main, query: "" });
}
