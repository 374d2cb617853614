/** Renders the settings document of each archive, and remembers the last one. */

import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { type CollectionConfig, documentDigest, type SettingsDocument } from "@archivestream/node/contract";
import type { IssuedSettings } from "../../../documents/issued-documents.ts";
import { type History, type Issued, parseIssued, sequenced, toDocument } from "../../../documents/sequences.ts";
import { versionOf } from "../crawl-objects/crawl-objects.ts";
import type { EffectiveNode } from "../effective.ts";
import { allowInBrowserOf } from "../resources/allow-in-browser.ts";
import { browserPodsOf } from "../resources/browser.ts";
import { backupPolicyOf } from "../resources/node-config.ts";
import { pinsOf } from "./default-collections.ts";
import { entriesOf } from "./entries.ts";
import type { EntryFiles } from "./entry-paths.ts";
import { acceptedSpecOf } from "./valid-entries.ts";

type NodeKey = ObjectKey & { readonly uid: string };

interface SettingsHistory extends Omit<History, "before"> {
  /** That of the stored document. */
  readonly annotation: string | undefined;
}

interface LastSettings extends IssuedSettings {
  readonly uid: string;
  /** The last entries of the collections that were removed most recently. */
  readonly hidden: readonly CollectionConfig[];
}

/** Of one archive. */
const MAX_HIDDEN = 256;

export class SettingsIssuer {
  /** By `namespace/name`. */
  readonly #issued = new Map<string, LastSettings>();

  issue(node: EffectiveNode, files: EntryFiles, { annotation, ...history }: SettingsHistory): LastSettings {
    const last = this.issued(node);
    const content = contentOf(node, files);
    const before = parseIssued(last?.annotation ?? annotation);
    const next = sequenced({ content, digest: documentDigest(content) }, { ...history, before });
    const issued = {
      ...(last?.sequence === next.issued.sequence ? last : toDocument(next)),
      uid: node.uid,
      hidden: last?.hidden ?? [],
      hasCredentials: Object.keys(files.credentials).length > 0,
      seedLists: seedContentsOf(files, last),
    };
    this.#issued.set(keyText(node), issued);
    return issued;
  }

  /** The document that this process issued last to this node, and not to an earlier one with its name. */
  issued(node: NodeKey): LastSettings | undefined {
    const issued = this.#issued.get(keyText(node));
    return issued?.uid === node.uid ? issued : undefined;
  }

  /** Keeps the entries that `previous` has and the node no longer has, until they are declared again. */
  rememberHidden(node: EffectiveNode, previous: SettingsDocument): void {
    const last = this.issued(node);
    if (last === undefined) return;
    const before = [...last.hidden, ...(previous.entries.collections as readonly CollectionConfig[])];
    const hidden = new Map(before.map((one) => [one.name, one]));
    for (const { name } of node.collections) hidden.delete(name);
    this.#issued.set(keyText(node), { ...last, hidden: [...hidden.values()].slice(-MAX_HIDDEN) });
  }

  forget(node: ObjectKey): void {
    this.#issued.delete(keyText(node));
  }
}

/** The digest that pods would report if they got what the spec asks for. Nothing is issued. */
export function settingsDigest(node: EffectiveNode, files: EntryFiles): string {
  return documentDigest(contentOf(node, files));
}

function seedContentsOf({ seedContents, crawlObjects = [] }: EntryFiles, last: IssuedSettings | undefined) {
  const ofCrawls = crawlObjects.flatMap(({ list }) => {
    const base64 = list && (list.base64 ?? last?.seedLists.get(list.sha256));
    return list && base64 ? [[list.sha256, base64] as const] : [];
  });
  return ofCrawls.length === 0 ? seedContents : new Map([...seedContents, ...ofCrawls]);
}

function contentOf(node: EffectiveNode, files: EntryFiles): Omit<SettingsDocument, keyof Issued> {
  const { uid, spec, objects } = node;
  const { crawlObjects = [], otherArchives = [], groups = [] } = files;
  const entries = entriesOf(node, files.seedLists);
  const ofCrawls = crawlObjects.map(({ entry }) => entry);
  const participations = ofCrawls.filter((entry) => "peer" in entry);
  const lists = crawlObjects.flatMap(({ entry, list }) => (list ? [[entry.name, list.sha256] as const] : []));
  const { allowInBrowser } = allowInBrowserOf(node);
  const pins = pinsOf(spec);
  const browserPods = browserPodsOf(node);
  const crawls = [...entries.crawls, ...ofCrawls.flatMap((entry) => ("peer" in entry ? [] : entry))];
  return {
    uid,
    entries: {
      ...entries,
      ...translationsOf(node, files),
      crawls,
      ...(participations.length > 0 && { participations }),
      ...(objects !== undefined && objects.sources.length > 0 && { confinedSources: [...objects.sources] }),
      ...(groups.length > 0 && { groups: [...groups] }),
      ...(otherArchives.length > 0 && { otherArchives: [...otherArchives] }),
      ...(allowInBrowser && { allowInBrowser: [allowInBrowser] }),
    },
    ...(ofCrawls.length > 0 && {
      crawlVersions: Object.fromEntries(ofCrawls.map((entry) => [entry.name, versionOf(entry)])),
    }),
    ...(objects !== undefined && objects.names.length > 0 && { objectCollections: [...objects.names] }),
    ...(pins.length > 0 && { pins }),
    ...(spec.logLevel && { logLevel: spec.logLevel }),
    ...(spec.backup && { backup: backupPolicyOf(spec) }),
    ...(spec.login && { loginIssuer: spec.login.issuer }),
    ...(browserPods && { browserPods }),
    seedLists: { ...files.seedLists, ...Object.fromEntries(lists) },
    credentials: files.credentials,
    acceptedSpec: { ...acceptedSpecOf(spec), ...objects?.remembered },
  };
}

/** The pods check the catalogs, because the keys depend on their version. */
function translationsOf({ spec }: EffectiveNode, { catalogs }: EntryFiles) {
  const translations = spec.translations?.map(({ catalogRef: _reference, ...entry }) => {
    const catalog = catalogs?.get(entry.language);
    return { ...entry, ...(catalog !== undefined && { catalog }) };
  });
  return translations && { translations };
}
