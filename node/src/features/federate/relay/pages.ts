/** Whether this archive relays between its peers, and for which. Pure. */

import { sizeText } from "../../../contract/input/size-input.ts";
import type { RelayedPeer } from "../../../federation/reverse/relay.ts";
import type { RelayFields, RelayState } from "../../../federation/settings/relay-editor.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { errorNotice, formTokenField, table } from "../../../web/ui/elements.ts";
import { ownerNote } from "../../../web/ui/entries.ts";
import { checkboxField, inputField } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { openedField } from "../../../web/ui/opened-form.ts";

export const TEXTS = catalog("relay");

export interface RelayPage {
  readonly state: RelayState;
  readonly peers: readonly RelayedPeer[];
  readonly formToken: string;
  readonly refused?: { readonly typed: RelayFields; readonly reason: "badBandwidth" | "otherOwner" } | undefined;
}

export function relayPage(page: RelayPage, language: Language): string {
  const t = TEXTS[language];
  const { state, refused } = page;
  const note = ownerNote(state.owner, { file: "relay", operator: "spec.relay" }, language);
  const main = html`<h1>${t.card.title}</h1>${errorNotice(refused && t[refused.reason])}<p>${t.introduction}</p>
<p><b>${state.enabled ? t.isOn(FORMATS[language].size(state.maxBytesPerSecond)) : t.isOff}</b></p>
${note === undefined ? form(page, language) : html`<p>${note}</p>`}
${state.enabled ? html`<h2>${t.peers}</h2>${peerTable(page.peers, language)}` : undefined}`;
  return pageOf({ language, title: t.card.title, main, query: "" });
}

export const relayValues = ({ enabled, maxBytesPerSecond }: RelayPage["state"]) => ({
  enabled,
  bandwidth: sizeText(maxBytesPerSecond),
});

function form({ state, refused, formToken }: RelayPage, language: Language): Html {
  const t = TEXTS[language];
  const { enabled, bandwidth } = refused?.typed ?? relayValues(state);
  const values = { enabled: enabled ? "on" : undefined, bandwidth };
  return html`<form class="fields" method="post" action="/relay">${formTokenField(formToken)}${openedField(relayValues(state))}
${checkboxField({ name: "enabled", label: t.enabled }, values)}
${inputField({ name: "bandwidth", label: t.bandwidth, hint: t.bandwidthHint, attributes: html`maxlength="64"` }, values)}
<button>${t.save}</button></form>`;
}

function peerTable(peers: readonly RelayedPeer[], language: Language): Html {
  const t = TEXTS[language];
  const { number, size } = FORMATS[language];
  if (peers.length === 0) return html`<p class="empty">${t.noPeers}</p>`;
  const rows = peers.map(
    ({ name, connections, sentBytes }) =>
      html`<tr><td>${name}</td><td>${number(connections)}</td><td>${size(sentBytes)}</td></tr>`,
  );
  return table(t.peers, t.columns, rows);
}
