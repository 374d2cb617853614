/** Decides what an export contains, and writes its two documents. Pure and deterministic. */
import type { ArchiveNode } from "@archivestream/crds";
import type { UserSetting } from "@archivestream/node/contract";
import type { KubeObject } from "../cluster.ts";
import { exportArchiveFields } from "./archive-patch.ts";
import { exportCollections } from "./collections.ts";
import { exportCopies } from "./copies.ts";
import { exportCrawls } from "./crawls.ts";
import { Draft } from "./draft.ts";
import { exportPeers } from "./peers.ts";
import { comment, yamlOf } from "./yaml.ts";

export interface Export {
  readonly manifests: string;
  readonly patch: string;
  /** What the user must know even if the output goes into a file. */
  readonly warnings: readonly string[];
}

const SENSITIVE =
  "The exclusions and visibility rules name the pages that are hidden. Keep this in a repository that only staff can read.";
const STATE =
  "withdrawn pages and files, the trash, tags, reviews, tokens, saved logins, open invitations, former names, and consents and " +
  "approvals that were given once: they are records, not settings, and stay in the archive and its backups";

/** @param objects - those of the archive's namespace, and the ArchiveNodes that its peers refer to */
export function exportOf(
  archive: ArchiveNode,
  settings: readonly UserSetting[],
  objects: readonly KubeObject[],
): Export {
  const draft = new Draft(archive, settings, objects);
  exportCollections(draft);
  exportCrawls(draft);
  exportCopies(draft, exportPeers(draft));
  exportArchiveFields(draft);
  draft.omitRest();

  const { name, manifests, omissions, patch } = draft;
  const needsPatch = Object.keys(patch).length > 0;
  const isSensitive = manifests.some(({ spec }) => hidesPages(spec));
  const warnings = [
    ...(isSensitive ? [SENSITIVE] : []),
    ...(needsPatch ? [`The ArchiveNode needs changes too. kubectl archive export ${name} --patch prints them.`] : []),
    ...(manifests.length === 0 ? ["There are no new objects."] : []),
  ];
  const leftOut = omissions.toSorted().map((omission) => `Left out: ${omission}.`);
  const header = [
    `Settings of the archive ${name} that no manifest had.`,
    ...warnings,
    ...leftOut,
    `Left out: ${STATE}.`,
  ];
  const documents = manifests.map((manifest) => {
    const notes = (manifest.notes ?? []).filter((note) => note !== false);
    return `---\n${notes.map(comment).join("")}${yamlOf(draft.objectOf(manifest))}`;
  });
  return {
    manifests: header.map(comment).join("") + documents.join(""),
    patch: patchOf(draft),
    warnings: [...warnings, ...leftOut],
  };
}

function hidesPages(spec: object): boolean {
  const { mirror, nodeRef } = spec as { readonly mirror?: { readonly rules?: object }; readonly nodeRef?: object };
  const { exclude, visibilityRules } = ((nodeRef ? spec : mirror?.rules) ?? {}) as Readonly<Record<string, unknown>>;
  return (exclude ?? visibilityRules) !== undefined;
}

/** Without `apiVersion`, so that `kubectl apply` refuses it: that would remove all other fields of the ArchiveNode. */
function patchOf({ name, patch, patchNotes }: Draft): string {
  const { spec } = patch as { readonly spec?: object };
  const allows = Object.keys(spec ?? {}).some((field) => field.startsWith("allowIn"));
  const notes = [
    `Changes of the ArchiveNode ${name}. Add them to its manifest, or use this file as a patch in Kustomize.`,
    ...(allows
      ? ["Everyone who may write ArchiveCollections or Crawls in the namespace gets what allowIn… lists."]
      : []),
    ...patchNotes,
  ];
  return notes.map(comment).join("") + yamlOf({ kind: "ArchiveNode", metadata: { name }, spec });
}
