/** Reads what the entries of a spec depend on: their last valid values, and their Secrets and ConfigMaps. */

import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import type { SecretObject } from "@archivestream/kube-runtime/client/secret-object.ts";
import {
  compressedFile,
  fromStoredText,
  SETTINGS_FILE,
  type SettingsDocument,
  SettingsDocumentSchema,
} from "@archivestream/node/contract";
import { Value } from "typebox/value";
import type { Caches } from "../../../cluster/caches.ts";
import { childNames } from "../../../cluster/names.ts";
import { RESOURCES } from "../../../cluster/resource-types.ts";
import type { SourceProblem } from "../../../model/authorities.ts";
import type { GroupIndex } from "../../../model/group-index.ts";
import type { Neighbourhoods } from "../../../model/neighbourhoods.ts";
import { otherArchivesOf } from "../../../model/other-archives.ts";
import { type ObjectsInput, withObjects, withUnknownObjects } from "../collection-objects/with-objects.ts";
import { type CrawlObjects, lastCrawls } from "../crawl-objects/crawl-objects.ts";
import type { DefaultedNode } from "../defaults.ts";
import type { EffectiveNode } from "../effective.ts";
import type { KeyNamesOfSecrets } from "../references/bucket-logins.ts";
import type { References } from "../references/references.ts";
import { pinsOf, withLastCollections } from "./default-collections.ts";
import type { EntryFiles } from "./entry-paths.ts";
import { invitationSecretOf, lastGroups } from "./groups.ts";
import type { SettingsIssuer } from "./settings-issuer.ts";
import { withValidEntries } from "./valid-entries.ts";

interface Deps {
  readonly client: KubeClient;
  readonly caches: Pick<Caches, "secrets">;
  readonly references: Pick<References, "ofPods">;
  readonly crawlObjects: CrawlObjects;
  readonly groups: Pick<GroupIndex, "of" | "isComplete">;
  readonly neighbourhoods: Pick<Neighbourhoods, "otherArchives">;
  readonly settingsIssuer: SettingsIssuer;
}

export interface Entries {
  /** Has only valid entries. */
  readonly node: EffectiveNode;
  /** Undefined if they are not known. */
  readonly files: EntryFiles | undefined;
  /** What is wrong with the Secrets and ConfigMaps that the pods use. */
  readonly unresolved: readonly SourceProblem[];
  readonly keyNames?: KeyNamesOfSecrets | undefined;
}

/**
 * Never rejects, because an unreadable Secret must not hold back a restriction. After a `failure`, the files are those
 * of the previous document.
 */
export async function readEntries(
  deps: Deps,
  object: DefaultedNode,
  wanted: EffectiveNode,
  objects: ObjectsInput,
  signal: AbortSignal,
): Promise<Entries & { readonly failure?: { readonly error: unknown } }> {
  const otherArchives = otherArchivesOf(object, deps.neighbourhoods.otherArchives(object.metadata.namespace));
  const declared = deps.groups.isComplete
    ? deps.groups.of(object.metadata).flatMap(({ entry }) => entry ?? [])
    : undefined;
  const after = (previous: SettingsDocument | undefined) =>
    withObjects(withValidEntries(withLastCollections(wanted, previous), previous), objects, previous);
  let node = withValidEntries(wanted);
  try {
    const needsPrevious = node.invalidEntries.length > 0 || pinsOf(wanted.spec).length > 0;
    node =
      needsPrevious || mayHaveObjects(deps, wanted, objects)
        ? after(await previousDocument(deps, wanted, signal))
        : withObjects(node, objects, undefined);
    const groups = declared ?? lastGroups(await previousDocument(deps, wanted, signal));
    const invitations = groups.flatMap(invitationSecretOf);
    const { files, unresolved, keyNames } = await deps.references.ofPods(
      { ...object, spec: node.spec },
      signal,
      invitations,
    );
    const crawlObjects = await deps.crawlObjects.of(object, () => previousDocument(deps, wanted, signal), signal);
    return { node, unresolved, keyNames, files: { ...files, crawlObjects, otherArchives, groups } };
  } catch (error) {
    const previous = await previousDocument(deps, wanted, signal).catch(() => undefined);
    const seedContents = deps.settingsIssuer.issued(wanted)?.seedLists ?? new Map<string, string>();
    const files = previous && {
      credentials: previous.credentials,
      seedLists: previous.seedLists,
      seedContents,
      otherArchives,
      groups: declared ?? lastGroups(previous),
      crawlObjects: lastCrawls(object, previous),
    };
    return {
      node: withUnknownObjects(after(previous), objects, previous),
      files,
      unresolved: [],
      failure: { error },
    };
  }
}

/** Without `spec.collections`, the previous document says whether an object has declared `default`. */
function mayHaveObjects(
  { caches }: Deps,
  { namespace, name, spec }: EffectiveNode,
  { objects }: ObjectsInput,
): boolean {
  if (spec.allowInCollections !== undefined) return objects?.length !== 0 || spec.collections === undefined;
  return (
    spec.collections === undefined && caches.secrets.get({ namespace, name: childNames(name).settings }) !== undefined
  );
}

function previousDocument(deps: Deps, node: EffectiveNode, signal: AbortSignal) {
  return lastDocument(deps.client, node, deps.settingsIssuer.issued(node), signal);
}

/**
 * @param issued - what this process has issued; without one, the Secret is read
 * @returns undefined if the archive has none, or a damaged one
 */
export async function lastDocument(
  client: KubeClient,
  node: EffectiveNode,
  issued: { readonly text: string } | undefined,
  signal: AbortSignal,
): Promise<SettingsDocument | undefined> {
  if (issued !== undefined) return parseSettings(issued.text);
  const key = { namespace: node.namespace, name: childNames(node.name).settings };
  const { data = {} } = (await client.get<SecretObject & KubeObject>(RESOURCES.Secret, key, signal)) ?? {};
  const stored = data[SETTINGS_FILE] ?? data[compressedFile(SETTINGS_FILE)] ?? "";
  const document = parseSettings(Buffer.from(stored, "base64").toString());
  return document?.uid === node.uid ? document : undefined;
}

function parseSettings(stored: string): SettingsDocument | undefined {
  try {
    const document: unknown = JSON.parse(fromStoredText(stored));
    return Value.Check(SettingsDocumentSchema, document) ? document : undefined;
  } catch {
    return undefined;
  }
}
