/** The form of a policy. Pure. */

import type { PolicySetting } from "../../../contract/settings/policies.ts";
import {
  POLICY_FIELDS,
  type PolicyField,
  type PolicyFields,
  policyFieldsOf,
} from "../../../model/input/policy-fields.ts";
import { catalog, type Texts } from "../../../web/ui/catalog.ts";
import { checkbox, selectField, textField } from "../../../web/ui/form-controls.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import type { FieldValues } from "../../../web/ui/opened-form.ts";

export const POLICY_TEXTS = catalog("policies");

/** Followed by a node id, it names the checkbox of a peer. */
const PEER_PREFIX = "peer.";

/** Closed unless one of their fields has a value. */
const GROUPS: Readonly<Record<keyof Texts["policies"]["groups"], readonly PolicyField[]>> = {
  timing: ["schedule", "timeZone", "jitter", "window"],
  replication: ["minCopies", "targetCopies", "maxCopies"],
  limits: ["bandwidth", "dailyQuota", "concurrency", "maxItemSize"],
  checks: ["verification", "conflict"],
  backoff: ["backoffMin", "backoffMax", "deadline"],
  operation: ["direction", "mode", "priority"],
};

/** A field that is not sent has its default, as has a checkbox that is not ticked. */
export function sentFields(body: Readonly<Record<string, string>>): PolicyFields {
  const ticked = Object.keys(body).flatMap((name) =>
    name.startsWith(PEER_PREFIX) ? name.slice(PEER_PREFIX.length) : [],
  );
  return { ...Object.fromEntries(POLICY_FIELDS.map((name) => [name, body[name] ?? ""])), peer: ticked.join("\n") };
}

/** The reverse of `sentFields`. A list shows its first choice for an empty field. */
export function formValuesOf(policy: PolicySetting): FieldValues {
  const { peer = "", ...fields } = policyFieldsOf(policy);
  const lists = POLICY_FIELDS.flatMap((name) => {
    const [usual] = Object.keys(choicesOf(name, "en") ?? {});
    return name === "peer" || usual === undefined ? [] : [[name, fields[name] || usual] as const];
  });
  const ticked = peer.split("\n").map((id) => [`${PEER_PREFIX}${id}`, id !== ""] as const);
  return { ...fields, ...Object.fromEntries<unknown>([...lists, ...ticked]) };
}

export interface PolicyForm {
  readonly fields: PolicyFields;
  /** Names of the peers that can be chosen, by node id. */
  readonly peers: ReadonlyMap<string, string>;
  /** Of this archive. */
  readonly collections: readonly string[];
}

export function policyInputs({ fields, peers, collections }: PolicyForm, language: Language): Html {
  const t = POLICY_TEXTS[language];
  const ticked = new Set(fields.peer ? fields.peer.split("\n") : []);
  // A peer that was removed stays in the list: without it, the policy might apply to all peers.
  const boxes = [...new Set([...peers.keys(), ...ticked])].map((id) =>
    checkbox(`${PEER_PREFIX}${id}`, peers.get(id) ?? id, ticked.has(id)),
  );
  const groups = Object.entries(GROUPS).map(([group, names]) => {
    const isOpen = names.some(
      (name) => fields[name] && fields[name] !== Object.keys(choicesOf(name, language) ?? {})[0],
    );
    return html`<details class="how"${isOpen ? html` open` : undefined}><summary>${t.groups[group as keyof typeof GROUPS]}</summary>
<div class="fields">${names.map((name) => input(name, fields, language))}</div></details>`;
  });
  const hint = html`${t.hints.collection} ${t.ownCollections} <code>${collections.join(", ")}</code>`;
  return html`<fieldset class="choices"><legend>${t.labels.peer}</legend>${boxes}<p class="hint">${boxes.length === 0 ? `${t.noPeers} ` : undefined}${t.hints.peer}</p></fieldset>
${textField({ name: "collection", label: t.labels.collection, hint, value: fields.collection })}
${input("exclude", fields, language)}${input("includeCopies", fields, language)}${input("interval", fields, language)}${groups}
${checkbox("suspend", t.labels.suspend, fields.suspend === "true")}`;
}

/** Texts by value. The first is the default. */
export function choicesOf(name: PolicyField, language: Language): Readonly<Record<string, string>> | undefined {
  const choices: Partial<Record<PolicyField, Readonly<Record<string, string>>>> = POLICY_TEXTS[language].choices;
  return choices[name];
}

function input(name: PolicyField, fields: PolicyFields, language: Language): Html {
  const t = POLICY_TEXTS[language];
  const hints: Partial<Record<PolicyField, string>> = t.hints;
  const [label, value, choices] = [t.labels[name], fields[name], choicesOf(name, language)];
  if (choices === undefined)
    return textField({ name, label, value, hint: hints[name], isMultiline: name === "window" });
  return selectField({ name, label, hint: hints[name] }, Object.entries(choices), { [name]: value });
}
