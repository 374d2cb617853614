/** The list of peers, the page of one peer, and the confirmation of a new one. Pure. */

import type { Entry } from "../../../archive/settings/settings.ts";
import { isLoopbackUrl, preferredAddress, shownAddress } from "../../../contract/identity/federation-url.ts";
import type { PeerSetting } from "../../../contract/settings/peers.ts";
import type { PeerRow } from "../../../federation/settings/peer-rows.ts";
import { isIndexPeer, omittedRoles } from "../../../model/peers/peer-roles.ts";
import { formTokenField, minorButtonClass, pageHeading, successNotice, urlText } from "../../../web/ui/elements.ts";
import { advancedFields } from "../../../web/ui/entries.ts";
import { checkbox, textField } from "../../../web/ui/form-controls.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { LIVE_SCRIPT, pageOf } from "../../../web/ui/layout.ts";
import { openedField } from "../../../web/ui/opened-form.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { type FederationState, STATE_TEXTS } from "../../operate/status/archive-state.ts";
import { peerRowItems } from "../../operate/status/federation-items.ts";
import { itemDetails, itemSummary } from "../../operate/status/pages.ts";
import { type CheckSection, checkSection } from "./check-items.ts";
import { ownerNote, PEER_TEXTS, type Refusal, refusalNotice } from "./forms.ts";

export interface ListedPeer extends PeerRow {
  readonly entry: Entry<PeerSetting> | undefined;
}

export interface FormState {
  readonly formToken: string;
  /** The fields of a refused form. */
  readonly typed?: Readonly<Record<string, string | undefined>> | undefined;
  readonly refusal?: Refusal | undefined;
}

interface PeerPageBase extends FormState {
  readonly state: FederationState;
  /** Whether users may have entries. */
  readonly mayAdd: boolean;
}

export interface PeersPage extends PeerPageBase {
  /** The base URL that this archive advertises. */
  readonly address: string;
  /** The base URL below its web address, if it accepts tunnels there. */
  readonly tunnelAddress: string | undefined;
  readonly region: Entry<string | undefined>;
  /** The name that this archive announces. */
  readonly ownName: Entry<string>;
  readonly peers: readonly ListedPeer[];
}

export interface PeerPage extends PeerPageBase, Pick<CheckSection, "check"> {
  readonly peer: ListedPeer;
  readonly isSaved: boolean;
}

type PeerAction = "approve" | "block" | "unblock" | "remove";

/** Anyone can create identities, so the number that is shown is limited. */
const SHOWN_DISCOVERED = 200;

export function peersPage(page: PeersPage, language: Language): string {
  const t = PEER_TEXTS[language];
  const { peers: states, more } = STATE_TEXTS[language];
  const { authored = [], discovered = [] } = Object.groupBy(page.peers, ({ origin }) => origin);
  const omitted = discovered.length - SHOWN_DISCOVERED;
  const waiting = html`<section><h2>${t.waiting}</h2><p class="hint">${t.waitingHint}</p>
${list(discovered.slice(0, SHOWN_DISCOVERED), page, language)}${omitted > 0 ? html`<p>${more(omitted)}</p>` : undefined}</section>`;
  const main = html`${pageHeading(t.title, page.mayAdd ? { path: "/invitations", label: t.invitations } : undefined)}${refusalNotice(page.refusal, t.fields, language)}
${live(
  html`${discovered.length === 0 ? undefined : waiting}
<section><h2>${t.configured}</h2>${authored.length === 0 ? html`<p class="empty">${states.empty}</p>` : list(authored, page, language)}</section>`,
  page.refusal === undefined && authored.some(isConnecting),
)}
${ownSection(page, language)}${addSection(page, language)}`;
  return pageOf({ language, title: t.title, main, query: "" });
}

/** A part of the page that refreshes itself while something in it is about to change. */
export function live(content: Html, isRunning: boolean): Html {
  return html`<div id="live">${content}${isRunning ? html`<span data-running hidden></span>` : undefined}</div><span id="status" hidden></span>${isRunning ? LIVE_SCRIPT : undefined}`;
}

function isConnecting({ admission, state, failure, endpoint, entry }: ListedPeer): boolean {
  const isDialled = admission === "approved" && endpoint !== null && entry?.value.suspend !== true;
  return isDialled && (failure === undefined ? state === "unknown" : failure.reason === "NotAdmitted");
}

function list(peers: readonly ListedPeer[], page: PeerPageBase, language: Language): Html {
  const items = peerRowItems(peers, page.state, language).map(([peer, item]) => {
    const offered = actionsOf(peer, page).filter((action) => action !== "remove");
    const { owner = "user" } = peer.entry ?? {};
    const facts = [
      ...(item.facts ?? []),
      ...roleFacts(peer, language),
      owner === "user" ? undefined : PEER_TEXTS[language][owner === "group" ? "ofGroup" : "readOnly"],
    ];
    return html`<li class="item"><div>${itemSummary({ ...item, facts })}${itemDetails(item, language)}</div>${buttons(peer.node_id, item.name, offered, page, language)}</li>`;
  });
  return html`<ul class="plain changes">${items}</ul>`;
}

/** Only what differs from the default. */
function roleFacts({ roles }: PeerRow, language: Language): readonly string[] {
  const t = PEER_TEXTS[language].roles;
  return [...(isIndexPeer(roles) ? [t.index] : []), ...omittedRoles(roles).map((role) => t.omitted[role])];
}

function actionsOf({ admission, entry }: ListedPeer, { mayAdd }: PeerPageBase): readonly PeerAction[] {
  const isOwned = (entry?.owner ?? "user") === "user";
  const removal = isOwned ? (["remove"] as const) : [];
  if (admission === "blocked")
    return entry?.value.blocked === true ? [] : ["unblock", ...(entry === undefined ? [] : removal)];
  return [...(admission === "pending" && isOwned && mayAdd ? (["approve"] as const) : []), "block", ...removal];
}

function buttons(
  nodeId: string,
  name: string,
  actions: readonly PeerAction[],
  { formToken }: FormState,
  language: Language,
): Html {
  const t = PEER_TEXTS[language];
  const all = actions.map(
    (action) =>
      html`<button name="do" value="${action}"${action === "block" || action === "remove" ? html` formaction="/peers/decide${REVIEW}"` : undefined}${action === "approve" ? undefined : html` class="${minorButtonClass(action)}"`} aria-label="${t.actionOn(t.actions[action], name)}">${t.actions[action]}</button>`,
  );
  return html`<form method="post" action="/peers/decide">${formTokenField(formToken)}<input type="hidden" name="nodeId" value="${nodeId}"><p class="actions">${all}</p></form>`;
}

function ownNameForm({ state, ownName, formToken, typed }: PeersPage, language: Language): Html {
  const t = PEER_TEXTS[language].own;
  if (ownName.owner !== "user")
    return html`<p><b>${t.name}</b><br>${ownName.value}</p>${ownerNote(ownName.owner, state.owner, `archivenode ${state.owner.archive}`, language)}`;
  return html`<form class="fields" method="post" action="/peers/name">${formTokenField(formToken)}
${textField({ name: "ownName", label: t.name, hint: t.nameHint, value: typed?.["ownName"] ?? ownName.value })}<button class="minor">${t.saveName}</button></form>`;
}

function ownSection(page: PeersPage, language: Language): Html {
  const { state, tunnelAddress, region, mayAdd, formToken, typed } = page;
  const { own: t, hints } = PEER_TEXTS[language];
  const address = preferredAddress(page.address, tunnelAddress);
  const isLoopback = isLoopbackUrl(address);
  const tunnel =
    (tunnelAddress ?? address) === address
      ? undefined
      : html`<p><b>${t.tunnelAddress}</b><br><code class="url" id="own-tunnel">${tunnelAddress}</code></p>`;
  const regionForm = html`<form class="fields" method="post" action="/peers/region">${formTokenField(formToken)}
${textField({ name: "region", label: t.region, hint: hints.region, value: typed?.["region"] ?? region.value })}<button class="minor">${t.saveRegion}</button></form>`;
  const declared =
    region.owner === "user"
      ? undefined
      : ownerNote(region.owner, state.owner, `archivenode ${state.owner.archive}`, language);
  return html`<section><h2>${t.heading}</h2><p>${t.introduction}</p>
<p><b>${t.address}</b><br><code class="url" id="own-address">${shownAddress(address)}</code></p>${isLoopback ? html`<p class="hint">${t.loopback}</p>` : undefined}
${tunnel}<p><b>${t.id}</b><br><code class="url" id="own-id">${state.status.nodeID}</code></p>
${ownNameForm(page, language)}${region.owner === "user" && mayAdd ? regionForm : html`<p><b>${t.region}</b><br>${region.value ?? t.noRegion}</p>${declared}`}</section>`;
}

function addSection({ mayAdd, formToken, typed = {} }: PeersPage, language: Language): Html {
  const { add: t, fields, hints, blockOther, actions } = PEER_TEXTS[language];
  const isBlocking = typed["do"] === "block";
  const added = isBlocking ? {} : typed;
  const form = html`<form class="fields" method="post" action="/peers/add">${formTokenField(formToken)}
${textField({ name: "address", label: fields.address, hint: t.addressHint, value: added["address"], isRequired: true })}
${textField({ name: "nodeId", label: fields.nodeId, hint: t.idHint, value: added["nodeId"] })}
${textField({ name: "name", label: fields.name, hint: hints.name, value: added["name"] })}<button>${t.submit}</button></form>`;
  return html`<section><h2>${t.heading}</h2>${mayAdd ? form : html`<p>${t.forbidden}</p>`}
<details class="how"${isBlocking ? html` open` : undefined}><summary>${blockOther}</summary><form class="fields" method="post" action="/peers/decide${REVIEW}">${formTokenField(formToken)}
${textField({ name: "nodeId", id: "blocked", label: fields.nodeId, value: isBlocking ? typed["nodeId"] : "", isRequired: true })}<button class="minor danger" name="do" value="block">${actions.block}</button></form></details></section>`;
}

export interface ConfirmationPage {
  readonly address: string;
  /** Of the archive that responded there. */
  readonly nodeId: string;
  readonly name: string;
  readonly formToken: string;
}

export function confirmationPage({ address, nodeId, name, formToken }: ConfirmationPage, language: Language): string {
  const { confirm: t, fields, hints } = PEER_TEXTS[language];
  const main = html`<h1>${t.heading}</h1><p>${t.found(urlText(address))}</p><p><code class="url">${nodeId}</code></p><p>${t.compare}</p>
<form class="fields" method="post" action="/peers/add">${formTokenField(formToken)}<input type="hidden" name="address" value="${address}"><input type="hidden" name="nodeId" value="${nodeId}">
${textField({ name: "name", label: fields.name, hint: hints.name, value: name })}<button>${t.submit}</button></form><p><a href="/peers">${t.cancel}</a></p>`;
  return pageOf({ language, title: t.heading, main, query: "" });
}

export function peerPage(page: PeerPage, language: Language): string {
  const t = PEER_TEXTS[language];
  const { peer, state, formToken, typed } = page;
  const { entry, node_id: nodeId } = peer;
  const [[, item] = []] = peerRowItems([peer], state, language);
  const name = item?.name ?? nodeId;
  const actions = actionsOf(peer, page);
  const facts = [...(item?.facts ?? []), ...roleFacts(peer, language)];
  const main = html`<h1>${name}</h1>${refusalNotice(page.refusal, t.fields, language)}${page.isSaved ? successNotice(t.saved) : undefined}
${item && html`<div class="changes">${itemSummary({ ...item, facts, path: undefined })}${itemDetails(item, language)}</div>`}
${buttons(nodeId, name, actions, page, language)}
<form class="fields" method="post" action="/peer">${formTokenField(formToken)}<input type="hidden" name="nodeId" value="${nodeId}">${openedField(formValuesOf(peer))}
${textField({ name: "name", label: t.fields.name, hint: t.hints.name, value: typed?.["name"] ?? peer.name })}
${entry?.owner === "user" ? advancedFields(connectionFields(typed ?? formValuesOf(peer), language), language, typed !== undefined || entry.value.suspend === true) : undefined}<button>${t.actions.save}</button></form>
${entry === undefined || entry.owner === "user" ? undefined : declaredEntry(entry, state, language)}
${checkSection({ nodeId, formToken, check: page.check }, language)}
<p><a href="/peers">${t.allPeers}</a></p>`;
  return pageOf({ language, title: name, main, query: "" });
}

/** The values with which the form of a peer opens. */
export function formValuesOf({ name, entry }: PeerPage["peer"]): NonNullable<FormState["typed"]> {
  if (entry?.owner !== "user") return { name };
  const { endpoints, region, weight, suspend, roles } = entry.value;
  const address = endpoints?.map(shownAddress).join("\n");
  const ticked = (is: boolean | undefined) => (is === true ? "true" : undefined);
  return {
    name,
    address,
    region,
    weight: weight?.toString(),
    suspend: ticked(suspend),
    index: ticked(isIndexPeer(roles)),
  };
}

function connectionFields(values: NonNullable<FormState["typed"]>, language: Language): Html {
  const { fields, hints } = PEER_TEXTS[language];
  return html`${textField({ name: "address", label: fields.addresses, value: values["address"], isMultiline: true })}
${textField({ name: "region", label: fields.region, hint: hints.region, value: values["region"] })}
${textField({ name: "weight", label: fields.weight, hint: hints.weight, value: values["weight"] })}
${checkbox("index", fields.index, values["index"] === "true", hints.index)}
${checkbox("suspend", fields.suspend, values["suspend"] === "true")}`;
}

function declaredEntry({ value, owner }: Entry<PeerSetting>, state: FederationState, language: Language): Html {
  const t = PEER_TEXTS[language].fields;
  const facts = [
    ...(value.endpoints ?? []).map((url) => [t.address, shownAddress(url)]),
    [t.region, value.region],
    [t.weight, value.weight?.toString()],
    [t.roles, value.roles?.join(", ")],
  ];
  const rows = facts.map(([label, text]) => text && html`<p><b>${label}</b><br>${urlText(text)}</p>`);
  return html`${rows}${ownerNote(owner, state.owner, "federationpeer NAME", language)}`;
}
