/** The list of policies with their progress, and the page of one policy. Pure. */

import type { Entry } from "../../../archive/settings/settings.ts";
import type { PolicySetting } from "../../../contract/settings/policies.ts";
import { POLICY_FIELDS, type PolicyFields, policyFieldsOf } from "../../../model/input/policy-fields.ts";
import { formTokenField, joined, pageHeading, urlText } from "../../../web/ui/elements.ts";
import { textField } from "../../../web/ui/form-controls.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf, unsavedInputGuard } from "../../../web/ui/layout.ts";
import { openedField } from "../../../web/ui/opened-form.ts";
import { policyPath } from "../../../web/ui/paths.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { type FederationState, STATE_TEXTS, type StateItem } from "../../operate/status/archive-state.ts";
import { copyItems, stoppedPeerItems } from "../../operate/status/federation-items.ts";
import { itemDetails, itemSummary } from "../../operate/status/pages.ts";
import { ownerNote, PEER_TEXTS, type Refusal, refusalNotice } from "../peers/forms.ts";
import { live } from "../peers/pages.ts";
import { choicesOf, formValuesOf, POLICY_TEXTS, policyInputs } from "./forms.ts";

export interface PoliciesPage {
  readonly state: FederationState;
  /** In the order of precedence. */
  readonly policies: readonly Entry<PolicySetting>[];
  /** Names of the configured peers, by node id. */
  readonly peers: ReadonlyMap<string, string>;
  /** Whether users may have entries. */
  readonly mayAdd: boolean;
  readonly refusal?: Refusal | undefined;
}

export interface PolicyPage extends PoliciesPage {
  /** `undefined` for a new policy. */
  readonly entry: Entry<PolicySetting> | undefined;
  /** The fields of a refused form. */
  readonly typed?: (PolicyFields & { readonly name: string }) | undefined;
  readonly formToken: string;
}

const NAMED_PEERS = 5;

export function policiesPage(page: PoliciesPage, language: Language): string {
  const t = POLICY_TEXTS[language];
  const sections = page.policies.map(
    (entry) => html`<section><h2><a href="${policyPath(entry.key)}">${entry.key}</a></h2>
<p class="facts">${summaryOf(entry, page, language)}</p>${progress(entry.value, page, language)}</section>`,
  );
  const content =
    sections.length === 0 ? html`<p class="empty">${STATE_TEXTS[language].copies.empty}</p>` : html`${sections}`;
  const stopped = stoppedPeerItems(page.state, language);
  const isRunning = page.refusal === undefined && page.policies.some(({ value }) => isBusy(value, page.state));
  const main = html`${pageHeading(t.title, page.mayAdd ? { path: "/policy", label: t.newPolicy } : undefined)}${refusalNotice(page.refusal, t.labels, language)}<p>${t.introduction}</p>
<p>${joined([page.mayAdd ? undefined : t.forbidden, html`<a href="/collection">${t.newCollection}</a>`])}</p>
${live(html`${content}${stopped.length === 0 ? undefined : html`<section>${itemList(stopped, language)}</section>`}`, isRunning)}`;
  return pageOf({ language, title: t.title, main, query: "" });
}

function summaryOf({ value, owner }: Entry<PolicySetting>, { state }: PoliciesPage, language: Language): Html {
  const t = POLICY_TEXTS[language];
  const { collection = t.allCollections, interval, schedule } = policyFieldsOf(value);
  const names = value.peers?.map(state.peerName) ?? [t.allPeers];
  const more = names.length > NAMED_PEERS ? ` ${STATE_TEXTS[language].more(names.length - NAMED_PEERS)}` : "";
  const timing = interval === undefined ? schedule : t.every(interval);
  const owned = owner === "user" ? undefined : PEER_TEXTS[language].readOnly;
  return joined([collection, `${names.slice(0, NAMED_PEERS).join(", ")}${more}`, timing, owned]);
}

/** What the node reports of one policy. Both lists are empty until it has started the policy. */
function reportOf({ name }: PolicySetting, { policies: { policies, dryRuns = [] } }: FederationState) {
  return { policies: policies.filter((one) => one.name === name), dryRuns: dryRuns.filter((one) => one.name === name) };
}

function isBusy(policy: PolicySetting, state: FederationState): boolean {
  const { policies, dryRuns } = reportOf(policy, state);
  const isWorking = policies.some(({ targets }) =>
    targets.some(
      (target) => target.state === "Syncing" || (target.state === "Pending" && policy.schedule === undefined),
    ),
  );
  const isStarting = policies.length + dryRuns.length === 0;
  return policy.suspend !== true && (isStarting || isWorking || dryRuns.some(({ isComplete }) => !isComplete));
}

function progress(policy: PolicySetting, { state }: PoliciesPage, language: Language): Html {
  if (policy.suspend === true) return html`<p><span class="mark">${POLICY_TEXTS[language].suspended}</span></p>`;
  const items = copyItems({ ...state, policies: reportOf(policy, state) }, language);
  if (items.length === 0) return html`<p><span class="mark">${STATE_TEXTS[language].copies.states.Pending}</span></p>`;
  return itemList(items, language);
}

function itemList(items: readonly StateItem[], language: Language): Html {
  const rows = items.map(
    (item) => html`<li>${itemSummary({ ...item, path: undefined })}${itemDetails(item, language)}</li>`,
  );
  return html`<ul class="plain changes">${rows}</ul>`;
}

export function policyPage(page: PolicyPage, language: Language): string {
  const t = POLICY_TEXTS[language];
  const { entry, refusal } = page;
  const title = entry === undefined ? t.newPolicy : t.heading(entry.key);
  // The model names members of a policy, which may stand for several fields.
  const labels = { ...t.groups, ...t.labels, dryRun: t.labels.mode };
  const main = html`<h1>${title}</h1>${refusalNotice(refusal, labels, language)}${entry && live(progress(entry.value, page, language), refusal === undefined && isBusy(entry.value, page.state))}
${entry === undefined || entry.owner === "user" ? form(page, language) : declaredPolicy(entry, page, language)}
<p><a href="/policies">${t.allPolicies}</a></p>`;
  return pageOf({ language, title, main, query: "" });
}

function form({ entry, typed, peers, state, formToken, mayAdd }: PolicyPage, language: Language): Html {
  const t = POLICY_TEXTS[language];
  if (!mayAdd) return html`<p>${t.forbidden}</p>`;
  const fields = typed ?? (entry === undefined ? {} : policyFieldsOf(entry.value));
  const identity =
    entry === undefined
      ? html`<input type="hidden" name="new" value="true">${textField({ name: "name", label: t.labels.name, value: typed?.name, isRequired: true })}`
      : html`<input type="hidden" name="name" value="${entry.key}">`;
  const removal = html`<form class="fields" method="post" action="/policy/remove${REVIEW}">${formTokenField(formToken)}${identity}
<button class="minor danger">${t.remove}</button></form>`;
  return html`<form class="fields" method="post" action="/policy"${typed && html` data-unsaved`}>${formTokenField(formToken)}${identity}
${entry && openedField(formValuesOf(entry.value))}${policyInputs({ fields, peers, collections: state.collections }, language)}
<button>${entry === undefined ? t.create : t.save}</button></form>${entry && removal}${unsavedInputGuard(language)}`;
}

function declaredPolicy(
  { key, value, owner }: Entry<PolicySetting>,
  { state, peers }: PolicyPage,
  language: Language,
): Html {
  const fields = { ...policyFieldsOf(value), peer: value.peers?.map((id) => peers.get(id) ?? id).join(", ") };
  const rows = POLICY_FIELDS.map((name) => {
    const text = fields[name];
    return (
      text &&
      html`<p><b>${POLICY_TEXTS[language].labels[name]}</b><br>${urlText(choicesOf(name, language)?.[text] ?? text.replaceAll("\n", "; "))}</p>`
    );
  });
  // The operator names the policy for `restoreFrom` after that field.
  const resource = key === "spec.restoreFrom" ? `archivenode ${state.owner.archive}` : `syncpolicy ${key}`;
  return html`${ownerNote(owner, state.owner, resource, language)}${rows}`;
}
