/** Puts the settings that only an ArchiveNode can hold into its patch. */
import { archiveNodeField } from "@archivestream/node/contract";
import type { Draft, Valued } from "./draft.ts";
import { looksSecret, objectName, quantityOf, setOf } from "./values.ts";

const WEBHOOK_FORMATS = { json: "JSON", teams: "Teams", discord: "Discord", slack: "Slack" } as const;

export function exportArchiveFields(draft: Draft): void {
  for (const setting of draft.open("appearance")) {
    const [value = ""] = Object.values(setting.value);
    const text = setting.key === "logo" ? String(value).replaceAll(/\s/g, "") : value;
    draft.change(setting, `appearance.${archiveNodeField(setting.key)}`, text);
  }
  for (const setting of draft.open("self")) {
    if (setting.key === "name") draft.change(setting, "displayName", setting.value);
    else
      draft.omit(setting, "it is the label topology.kubernetes.io/region of the ArchiveNode, which selectors may use");
  }
  for (const setting of draft.open("relay")) draft.change(setting, "relay", relayOf(setting.value));
  for (const setting of draft.open("notifications")) exportDestination(draft, setting);
  exportListItems(draft);
}

function relayOf({ enabled, maxBytesPerSecond, ...others }: Valued<"relay">["value"]): object {
  return { mode: enabled ? "Enabled" : "Disabled", bandwidth: quantityOf(maxBytesPerSecond), ...others };
}

function exportListItems(draft: Draft): void {
  const append = (setting: Valued<"watches" | "roles" | "translations">, path: string, item: object) =>
    draft.change(setting, path, [...((draft.at("spec", ...path.split(".")) ?? []) as readonly object[]), item]);
  for (const setting of draft.open("watches")) {
    const { url, collections, destinations } = setting.value;
    const watch = { ...setting.value, collections: setOf(collections), destinations: setOf(destinations) };
    if (url !== undefined && looksSecret(url)) draft.omit(setting, "its URL may have a secret");
    else append(setting, "watches", watch);
  }
  for (const setting of draft.open("translations")) append(setting, "translations", translationOf(draft, setting));
  for (const setting of draft.open("roles")) {
    const { issuer: _issuer, ...rule } = setting.value;
    if (draft.archive.spec.login === undefined) draft.omit(setting, "the ArchiveNode has no spec.login of its own");
    else append(setting, "login.roles", rule);
  }
}

function translationOf(draft: Draft, { key, value: { catalog, ...entry } }: Valued<"translations">): object {
  if (catalog === undefined) return entry;
  const name = objectName(draft.name, "translations");
  draft.patchNotes.add(
    `First create the ConfigMap ${name}. Its key ${key}.arb holds the output of "translation export ${key}".`,
  );
  return { ...entry, catalogRef: { name } };
}

/** Under another name, it would notify twice, and watches would not find it. */
function exportDestination(draft: Draft, setting: Valued<"notifications">): void {
  const { name, webhookFormat, email } = setting.value;
  if (name !== "default") {
    draft.omit(setting, "an ArchiveNode has only the destination named default");
    return;
  }
  const secretRef = { name: objectName(draft.name, email ? "mail" : "webhook") };
  const format = webhookFormat && WEBHOOK_FORMATS[webhookFormat];
  draft.change(
    setting,
    "notifications",
    email ? { email: { secretRef, ...email } } : { webhook: { secretRef, format } },
  );
  const content = email ? "the URL of the mail server, as smtps://USER:PASSWORD@HOST" : "the URL of the webhook";
  draft.patchNotes.add(`First create the Secret ${secretRef.name}. Its key url holds ${content}.`);
}
