/**
 * Checks the Secrets and ConfigMaps that the pods use and that have no check of their own, each only when it has
 * changed. The pods start without them, and nothing else would report them. Those of sources, notifications, crawls
 * and outgoing connections are kept, because the settings document delivers them.
 */

import { createHash } from "node:crypto";
import { type ArchiveNode, INVITATION_KEY, variableField } from "@archivestream/crds";
import type { ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { type KeyNames, keyName, packCatalog } from "@archivestream/node/contract";
import type { NamedWatch } from "../../../cluster/named-watch.ts";
import type { SourceProblem } from "../../../model/authorities.ts";
import { type DefaultedNode, fieldOrigin } from "../defaults.ts";
import { CA_FILE, MAX_CA_BYTES, OUTGOING_FOLDERS, PROXY_KEYS } from "../outgoing.ts";
import {
  AZURE_KEYS,
  BUCKET_KEYS,
  NOTIFICATION_FILE,
  OPENSEARCH_CA_FILE,
  SEEDS_FILE,
  SOURCE_KEYS,
  WASAPI_KEYS,
} from "../resources/mounts.ts";
import { enabledOpenSearch } from "../resources/node-config.ts";
import type { EntryFiles } from "../settings/entry-paths.ts";
import { type KeyNamesOfSecrets, keyNamesIn, LOGIN_KEYS, mayHaveRole, type Provider } from "./bucket-logins.ts";
import { SecretFindings } from "./secret-findings.ts";

type Spec = ArchiveNode["spec"];
const KINDS = ["Secret", "ConfigMap"] as const;
/** For all packed catalogs of an archive: its settings have to fit into a Secret. */
const MAX_CATALOG_CHARS = 400_000;
type Kind = (typeof KINDS)[number];

export interface KeyedObject {
  readonly data?: Readonly<Record<string, string>> | undefined;
  readonly binaryData?: Readonly<Record<string, string>> | undefined;
}

export interface PodReferencesDeps {
  readonly read: (kind: Kind, key: ObjectKey, signal: AbortSignal) => Promise<KeyedObject | undefined>;
  readonly watches: Readonly<Record<Kind, NamedWatch>>;
}

interface Need {
  /** Absent: a Secret. */
  readonly kind?: Kind;
  readonly field: string;
  /** One of these sets of keys must be complete. */
  readonly keys: readonly (readonly string[])[];
  /** An object with nothing but a CA is valid too: it is for a client without credentials. */
  readonly mayBeCaOnly?: true;
  readonly mayBeEmpty?: true;
  /** It may have the keys of a bucket, under either set of names. The pods get them under this project's names. */
  readonly mayBeOfBucket?: true;
  /** Another object reports what is wrong with it. */
  readonly isReportedElsewhere?: true;
  /** The keys that are delivered with the settings document. */
  readonly delivered?: readonly string[];
  /** The only delivered key holds the additional CAs. */
  readonly isCaBundle?: true;
  /** The only delivered key holds the catalog of this language. */
  readonly language?: string;
}

type Reference = Need & { readonly name: string };

interface Finding {
  readonly reference: Reference;
  readonly problem: SourceProblem | undefined;
  /** Base64, by delivered key. */
  readonly contents: Readonly<Record<string, string>>;
  readonly keyNames?: KeyNames;
  /** Of a seed list. */
  readonly sha256?: string;
  /** Packed. */
  readonly catalog?: string;
}

export interface PodFindings {
  readonly unresolved: readonly SourceProblem[];
  readonly files: EntryFiles;
  readonly keyNames?: KeyNamesOfSecrets;
}

export class PodReferences {
  readonly #read: PodReferencesDeps["read"];
  readonly #findings: Readonly<Record<Kind, SecretFindings<readonly Finding[]>>>;

  constructor({ read, watches }: PodReferencesDeps) {
    this.#read = read;
    this.#findings = { Secret: new SecretFindings(watches.Secret), ConfigMap: new SecretFindings(watches.ConfigMap) };
  }

  /** @param invitations - the Secrets with the invitations that the node accepts */
  async of(node: DefaultedNode, signal: AbortSignal, invitations: readonly string[] = []): Promise<PodFindings> {
    const { metadata, spec } = node;
    const ofSpec = referencesOf(spec).map((one) => ({ ...one, field: fieldOrigin(one.field, node) }));
    const all = [...ofSpec, ...invitations.toSorted().map(invitationReference)];
    const findings: Finding[] = [];
    for (const kind of KINDS) {
      const references = all.filter((reference) => (reference.kind ?? "Secret") === kind);
      if (references.length === 0) {
        this.#findings[kind].forget(metadata);
        continue;
      }
      const check = async (reference: Reference) =>
        findingOf(reference, await this.#read(kind, { namespace: metadata.namespace, name: reference.name }, signal));
      const about = { spec: references, names: references.map(({ name }) => name) };
      const read = () => Promise.all(references.map(check));
      findings.push(...(await this.#findings[kind].of(metadata, about, read)));
    }
    const { catalogs, problems } = catalogsOf(findings);
    const unresolved = [...findings.flatMap(({ problem }) => problem ?? []), ...problems];
    const keyNames = Object.fromEntries(
      findings.flatMap((one) => (one.keyNames ? [[one.reference.name, one.keyNames]] : [])),
    );
    return { unresolved, keyNames, files: { ...filesOf(findings), ...(catalogs.size > 0 && { catalogs }) } };
  }

  /** Drops the state of a deleted node. */
  forget(node: ObjectKey): void {
    for (const kind of KINDS) this.#findings[kind].forget(node);
  }
}

function findingOf(reference: Reference, found: KeyedObject | undefined): Finding {
  const { kind = "Secret", delivered = [] } = reference;
  const keyNames = reference.mayBeOfBucket && keyNamesIn(found?.data);
  const base64Of = (key: string) => {
    const text = found?.data?.[keyName(key, keyNames)];
    return kind === "Secret" || text === undefined
      ? (text ?? found?.binaryData?.[key])
      : Buffer.from(text).toString("base64");
  };
  const contents = Object.fromEntries(
    delivered.flatMap((key) => {
      const content = base64Of(key);
      return content === undefined ? [] : [[key, content] as const];
    }),
  );
  if (reference.isCaBundle) return caFinding(reference, problemOf(reference, found), Object.values(contents)[0]);
  if (reference.language) return catalogFinding(reference, problemOf(reference, found), Object.values(contents)[0]);
  const seeds = contents[SEEDS_FILE];
  const hash = seeds !== undefined && { sha256: createHash("sha256").update(seeds, "base64").digest("hex") };
  const keys = reference.keys.map((set) => set.map((key) => keyName(key, keyNames)));
  const problem = reference.isReportedElsewhere ? undefined : problemOf({ ...reference, keys }, found);
  return { reference, problem, contents, ...hash, ...(keyNames && { keyNames }) };
}

function caFinding(reference: Reference, problem: SourceProblem | undefined, base64 = ""): Finding {
  if (problem !== undefined) return { reference, problem, contents: {} };
  if (Buffer.byteLength(base64, "base64") <= MAX_CA_BYTES)
    return { reference, problem, contents: { [CA_FILE]: base64 } };
  const message = `${reference.kind} ${reference.name}, which ${reference.field} names, is larger than 512 KiB; remove the public CAs from it`;
  return { reference, problem: { reason: "SecretInvalid", message }, contents: {} };
}

function catalogFinding(reference: Reference, problem: SourceProblem | undefined, base64 = ""): Finding {
  const finding = { reference, problem, contents: {} };
  return problem === undefined ? { ...finding, catalog: packCatalog(Buffer.from(base64, "base64")) } : finding;
}

function catalogsOf(findings: readonly Finding[]) {
  const catalogs = new Map<string, string>();
  const problems: SourceProblem[] = [];
  let freeChars = MAX_CATALOG_CHARS;
  for (const { reference, catalog } of findings) {
    if (catalog === undefined) continue;
    if (catalog.length <= freeChars) {
      catalogs.set(reference.language ?? "", catalog);
      freeChars -= catalog.length;
    } else {
      const message = `ConfigMap ${reference.name}, which ${reference.field} names, does not fit: all catalogs together may have 300 kB when compressed; add this language in the browser instead`;
      problems.push({ reason: "SecretInvalid", message });
    }
  }
  return { catalogs, problems };
}

function filesOf(findings: readonly Finding[]): EntryFiles {
  const credentials = new Map<string, Finding["contents"]>();
  const seedLists = new Map<string, string>();
  const seedContents = new Map<string, string>();
  for (const { reference, contents, sha256 } of findings) {
    const { name, kind = "Secret", delivered } = reference;
    if (reference.isCaBundle) credentials.set(OUTGOING_FOLDERS.cas, contents);
    else if (kind === "Secret" && delivered !== undefined)
      credentials.set(name, { ...credentials.get(name), ...contents });
    if (sha256 === undefined) continue;
    seedLists.set(name, sha256);
    seedContents.set(sha256, contents[SEEDS_FILE] ?? "");
  }
  return { credentials: Object.fromEntries(credentials), seedLists: Object.fromEntries(seedLists), seedContents };
}

function problemOf(reference: Reference, found: KeyedObject | undefined): SourceProblem | undefined {
  const { kind = "Secret", name, field, keys, mayBeCaOnly, mayBeEmpty } = reference;
  const named = `${kind} ${name}, which ${field} names,`;
  if (found === undefined) return { reason: "SecretNotFound", message: `${named} does not exist; create it` };
  const present = Object.entries({ ...found.data, ...found.binaryData })
    .filter(([, value]) => mayBeEmpty === true || value !== "")
    .map(([key]) => key);
  if (mayBeCaOnly === true && present.join() === "ca.crt") return undefined;
  const missing = keys.map((set) => set.filter((key) => !present.includes(key)));
  if (missing.some(({ length }) => length === 0)) return undefined;
  const message = `${named} lacks a key; add ${missing.map((set) => set.join(" and ")).join(", or ")}`;
  return { reason: "SecretInvalid", message };
}

function at(reference: { readonly name: string } | undefined, need: Need): readonly Reference[] {
  return reference === undefined ? [] : [{ ...need, name: reference.name }];
}

function invitationReference(name: string): Reference {
  return { name, field: "spec.invitationRef", keys: [], delivered: [INVITATION_KEY], isReportedElsewhere: true };
}

function referencesOf(spec: Spec): readonly Reference[] {
  const { login, notifications, storage, crawl = [], ingest = [] } = spec;
  const { credentialsRef, caRef } = enabledOpenSearch({ spec }) ?? {};
  const wasapiKeys = [
    ["host", "username", "password"],
    ["host", "token"],
  ];
  return [
    ...at(login?.secretRef, { field: "spec.login.secretRef", keys: [["client-secret"]], mayBeCaOnly: true }),
    ...(["webhook", "email"] as const).flatMap((channel) =>
      at(notifications?.[channel]?.secretRef, {
        field: `spec.notifications.${channel}.secretRef`,
        keys: [[NOTIFICATION_FILE]],
        delivered: [NOTIFICATION_FILE],
      }),
    ),
    ...at(
      storage?.objectStore?.credentialsRef,
      bucketNeed("spec.storage.objectStore.credentialsRef", spec, storage?.objectStore?.provider),
    ),
    ...at(credentialsRef, { field: "spec.index.openSearch.credentialsRef", keys: [["username", "password"]] }),
    ...at(caRef, { field: "spec.index.openSearch.caRef", keys: [[caRef?.key ?? OPENSEARCH_CA_FILE]] }),
    ...ingest.flatMap(({ name, s3, azure, wasapi }) => [
      ...at(azure?.credentialsRef, {
        ...bucketNeed(`spec.ingest[${name}].azure.credentialsRef`, spec, "Azure"),
        delivered: AZURE_KEYS,
      }),
      ...at(s3?.credentialsRef, {
        ...bucketNeed(`spec.ingest[${name}].s3.credentialsRef`, spec),
        delivered: BUCKET_KEYS,
      }),
      ...at(wasapi?.credentialsRef, {
        field: `spec.ingest[${name}].wasapi.credentialsRef`,
        keys: wasapiKeys,
        delivered: WASAPI_KEYS,
      }),
    ]),
    ...crawl.flatMap(({ name, seedsRef }) =>
      at(seedsRef, {
        kind: "ConfigMap",
        field: `spec.crawl[${name}].seedsRef`,
        keys: [[SEEDS_FILE]],
        delivered: [SEEDS_FILE],
      }),
    ),
    ...(spec.allowInBrowser?.credentialsRefs ?? []).flatMap((reference) =>
      at(reference, { field: "spec.allowInBrowser.credentialsRefs", keys: [["host"]], mayBeOfBucket: true }),
    ),
    ...(spec.allowInCollections?.credentials ?? []).flatMap(({ secretRef }) =>
      at(secretRef, {
        field: "spec.allowInCollections.credentials",
        keys: [["host"]],
        delivered: SOURCE_KEYS,
        mayBeOfBucket: true,
      }),
    ),
    ...(spec.translations ?? []).flatMap(({ language, catalogRef }) => {
      const [field, delivered] = [`spec.translations[${language}].catalogRef`, [`${language}.arb`]];
      return at(catalogRef, { kind: "ConfigMap", field, keys: [delivered], delivered, language });
    }),
    ...outgoingReferences(spec),
    ...environmentReferences(spec),
  ];
}

function outgoingReferences({ outgoingProxy, additionalCAs, crawl = [], allowInCrawls }: Spec): readonly Reference[] {
  const login = (field: string): Need => ({ field, keys: [PROXY_KEYS], delivered: PROXY_KEYS });
  const { kind = "ConfigMap", key = CA_FILE } = additionalCAs ?? {};
  const used = outgoingProxy?.mode === "Disabled" ? undefined : outgoingProxy;
  return [
    ...at(used?.credentialsRef, login("spec.outgoingProxy.credentialsRef")),
    ...crawl.flatMap(({ name, proxy }) => at(proxy?.credentialsRef, login(`spec.crawl[${name}].proxy.credentialsRef`))),
    ...(allowInCrawls?.proxies ?? []).flatMap(({ name, credentialsRef }) =>
      at(credentialsRef, login(`spec.allowInCrawls.proxies[${name}].credentialsRef`)),
    ),
    ...at(additionalCAs, { kind, field: "spec.additionalCAs", keys: [[key]], delivered: [key], isCaBundle: true }),
  ];
}

/** Pods that may have a role need no access keys. */
function bucketNeed(field: string, spec: Spec, provider: Provider = "S3"): Need {
  return {
    field,
    keys: mayHaveRole(spec, provider) ? [[]] : LOGIN_KEYS[provider],
    mayBeCaOnly: true,
    mayBeOfBucket: true,
  };
}

/** Running pods do not notice that one of these is gone, but the next pod would not start. */
function environmentReferences({ podTemplate }: Spec): readonly Reference[] {
  return (podTemplate?.env ?? []).flatMap(({ name, valueFrom: { secretKeyRef, configMapKeyRef } = {} }) => {
    const source = secretKeyRef ?? configMapKeyRef;
    const kind = secretKeyRef === undefined ? "ConfigMap" : "Secret";
    return at(source, { kind, field: variableField(name), keys: [[source?.key ?? ""]], mayBeEmpty: true });
  });
}
