/** The page of first steps with a new peer. Pure. */
import { successNotice } from "../../../web/ui/elements.ts";
import { textField } from "../../../web/ui/form-controls.ts";
import { html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { peerPath } from "../../../web/ui/paths.ts";
import { MIRROR_TEXTS } from "../mirrors/forms.ts";
import { type OffersView, offerList, type PeerOffers } from "../mirrors/offers-page.ts";
import { live } from "../peers/pages.ts";
import { INVITATION_TEXTS } from "./pages.ts";

export interface ConnectedPage extends OffersView, PeerOffers {
  readonly isAlive: boolean;
}

export function connectedPage(page: ConnectedPage, language: Language): string {
  const t = INVITATION_TEXTS[language].connected;
  const { nodeId, isAlive, offers } = page;
  const name = page.peerName(nodeId);
  const state = isAlive ? successNotice(t.alive(name)) : html`<p>${t.waiting(name)}</p>`;
  const hint = page.mayAdd ? t.copyHint : MIRROR_TEXTS[language].forbidden;
  const content = html`${state}<h2>${t.copy}</h2><p>${hint}</p>${offerList(page, page, language)}`;
  const main = html`<h1><bdi>${name}</bdi></h1>${live(content, !isAlive || offers === "unreachable")}
<h2>${t.search}</h2><form class="fields" action="/search">${textField({ name: "q", id: "joint", label: t.searchLabel, isRequired: true })}<button>${t.searchBoth}</button></form>
<p><a href="${peerPath(nodeId)}">${t.details}</a></p>`;
  return pageOf({ language, title: name, main, query: "" });
}
