/** Turns the collections of users, with their descriptions, sites and sources, into ArchiveCollections. */
import { specProblem } from "@archivestream/crds";
import type { SourceConfig, UserValues } from "@archivestream/node/contract";
import type { Draft, Valued } from "./draft.ts";
import { exportSites } from "./sites.ts";
import { embargoOf, looksSecret, objectName, quantityOf, setOf, unlessEmpty } from "./values.ts";

/** Where the operator mounts the claims and Secrets of `spec.allowInBrowser`. */
const VOLUME = /^\/etc\/archive-node\/allowed\/volumes\/([^/]+)\/*(.*)$/s;
const CREDENTIALS = /^\/etc\/archive-node\/allowed\/credentials\/([^/]+)\/?$/;
const NOT_EXPORTED = "its collection is declared already, or left out";

export function exportCollections(draft: Draft): void {
  // The archive keeps the date of a site, also when a manifest declares the site.
  const isOnlyDate = (field: string) => ["collection", "host", "path", "addedAt"].includes(field);
  draft.done(...draft.open("siteCare").filter(({ value }) => Object.keys(value).every(isOnlyDate)));
  for (const setting of draft.open("collections")) exportCollection(draft, setting);
  for (const kind of ["descriptions", "sites", "siteCare", "sources"] as const) {
    for (const setting of draft.open(kind)) draft.omit(setting, NOT_EXPORTED);
  }
  for (const setting of draft.open("images")) draft.omit(setting, "no manifest has a field for it");
}

/** Also for the rules of a mirror. */
export function rulesOf<R extends Partial<UserValues["collections"]>>(rules: R) {
  const { embargoSeconds, exclude, visibilityRules, ...others } = rules;
  return {
    ...others,
    embargo: embargoOf(embargoSeconds || undefined),
    exclude: exclude?.length ? exclude : undefined,
    visibilityRules: visibilityRules?.length ? visibilityRules : undefined,
  };
}

function exportCollection(draft: Draft, setting: Valued<"collections">): void {
  const { name, networks, custodians, holders, quota, ...others } = setting.value;
  const archivesOf = (nodeIds: readonly string[] | undefined) => nodeIds?.map((nodeID) => ({ nodeID }));
  const [description] = draft.open("descriptions").filter(({ key }) => key === name);
  const core = {
    nodeRef: { name: draft.name },
    collectionName: name,
    ...rulesOf(others),
    networks: setOf(networks),
    custodians: archivesOf(setOf(custodians)),
    // An empty list admits nobody.
    holders: archivesOf(holders),
    quota: quantityOf(quota),
    description: description && descriptionOf(description.value),
  };
  const isValid = specProblem("ArchiveCollection", core) === undefined;
  const sites = exportSites(draft, core);
  const sources = isValid ? fittingSources(draft, core) : [];
  const { maxQuota } = draft.archive.spec.allowInCollections ?? {};
  const isAdded = draft.add(setting, {
    kind: "ArchiveCollection",
    name: objectName(draft.name, name),
    spec: { ...core, ...sites.lists, sources: setOf(sources.map(({ item }) => item)) },
    notes: [
      setting.state === "tightened" &&
        `These are the rules that apply now. They are stricter than its settings: see kubectl archive status ${draft.name}.`,
      sites.note,
      maxQuota !== undefined && `Its quota will be at most ${maxQuota}: see spec.allowInCollections.maxQuota.`,
    ],
  });
  if (!isAdded) return;
  draft.done(...sites.settings, ...sources.map((one) => one.setting));
  if (description !== undefined) finishDescription(draft, description);
  allowName(draft, name);
  if (others.publicName !== undefined) allowName(draft, others.publicName);
  draft.extend("allowInCollections.crawls", sites.crawls);
  draft.extend("allowInCollections.peers", custodians);
  draft.extend("allowInCollections.groups", others.group === undefined ? [] : [others.group]);
  for (const { setting: source } of sources) allowSource(draft, source.value);
}

function allowName(draft: Draft, name: string): void {
  const { collections, allowInCollections } = draft.archive.spec;
  if ((collections ?? allowInCollections) === undefined) {
    draft.extend("collections", [{ name: "default", access: "Public" }]);
    draft.patchNotes.add("It declares the collection default, which is no longer implicit with allowInCollections.");
  }
  const hasPrefix = allowInCollections?.names.some((one) => one.endsWith("*") && name.startsWith(one.slice(0, -1)));
  if (hasPrefix !== true) draft.extend("allowInCollections.names", [name]);
}

function descriptionOf({ title, text, isFeatured, isSilent }: UserValues["descriptions"]): object | undefined {
  const members = Object.entries({ title, text, featured: isFeatured, silent: isSilent });
  return unlessEmpty(Object.fromEntries(members.filter(([, value]) => value)));
}

/** Reports the fields that only the browser can set. */
function finishDescription(draft: Draft, setting: Valued<"descriptions">): void {
  const { title: _title, text: _text, isFeatured: _featured, isSilent: _silent, ...others } = setting.value;
  const fields = Object.entries(others).flatMap(([field, value]) => (value ? field : []));
  if (fields.length === 0) draft.done(setting);
  else draft.omit(setting, `its ${fields.join(" and ")}, for which no manifest has a field`);
}

/** The sources that the collection's object can hold. The others stay as they are, and do not hold it back. */
function fittingSources(draft: Draft, core: { readonly collectionName: string }) {
  const found: { readonly setting: Valued<"sources">; readonly item: object }[] = [];
  for (const setting of draft.open("sources").filter(({ value }) => value.collection === core.collectionName)) {
    const item = sourceOf(setting.value);
    const spec = { ...core, sources: [...found.map((one) => one.item), item] };
    const problem = typeof item === "string" ? item : specProblem("ArchiveCollection", spec);
    if (problem !== undefined) draft.omit(setting, `no ArchiveCollection can hold it: ${problem}`);
    else found.push({ setting, item: item as object });
  }
  return found;
}

/** It keeps its name, by which the archive knows the files that it has imported. @returns a reason if it cannot be written */
function sourceOf(source: SourceConfig): object | string {
  const { collection: _collection, from, ...others } = source;
  if (urlsOf(source).some(looksSecret)) return "a URL may have a secret";
  if ("urls" in from) return { ...others, http: { urls: setOf(from.urls) } };
  if ("folder" in from) {
    const volume = volumeOf(from.folder);
    return volume === undefined ? "its folder is not in a claim of spec.allowInBrowser" : { ...others, volume };
  }
  const { credentials, ...place } = from;
  const credentialsRef = secretOf(credentials);
  if (credentials !== undefined && credentialsRef === undefined)
    return "its credentials are not in a Secret of spec.allowInBrowser";
  const [service, field] = "wasapi" in from ? ["wasapi", "url"] : ["s3" in from ? "s3" : "azure", "endpoint"];
  const { [service]: address, ...options } = place as Readonly<Record<string, unknown>>;
  return { ...others, [service]: { [field]: address, ...options, credentialsRef } };
}

function volumeOf(folder: string): { readonly claimName: string; readonly path: string | undefined } | undefined {
  const [, claimName, path] = VOLUME.exec(folder) ?? [];
  return claimName === undefined || /(?:^|\/)\.\.(?:\/|$)/.test(folder)
    ? undefined
    : { claimName, path: path || undefined };
}

function secretOf(folder = ""): { readonly name: string } | undefined {
  const [, name] = CREDENTIALS.exec(folder) ?? [];
  return name === undefined ? undefined : { name };
}

function urlsOf({ from }: SourceConfig): readonly string[] {
  if ("folder" in from) return [];
  if ("urls" in from) return from.urls;
  if ("wasapi" in from) return [from.wasapi];
  return ["s3" in from ? from.s3 : from.azure];
}

/** Only what the browser may use already, and folders and Secrets only for this collection. */
function allowSource(draft: Draft, source: SourceConfig): void {
  const { collection, from } = source;
  const { hosts = [], claimNames = [], credentialsRefs = [] } = draft.archive.spec.allowInBrowser ?? {};
  const collections = [collection];
  const volume = "folder" in from ? volumeOf(from.folder) : undefined;
  if (volume && claimNames.includes(volume.claimName))
    draft.extend("allowInCollections.volumes", [{ ...volume, collections }]);
  const secretRef = "credentials" in from ? secretOf(from.credentials) : undefined;
  if (credentialsRefs.some(({ name }) => name === secretRef?.name))
    draft.extend("allowInCollections.credentials", [{ secretRef, collections }]);
  const used = urlsOf(source)
    .filter((url) => URL.canParse(url))
    .map((url) => new URL(url))
    .map(({ hostname, port, protocol }) => `${hostname}:${port || (protocol === "http:" ? 80 : 443)}`);
  draft.extend(
    "allowInCollections.hosts",
    hosts.filter((host) => used.includes(host)),
  );
}
