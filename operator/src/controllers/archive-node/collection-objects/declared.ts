/** The ArchiveCollections of an archive as its settings document remembers them, and as they become entries. */
import type { ArchiveCollection } from "@archivestream/crds";
import type { ConfinedSource, SettingsDocument, SiteCareSetting, SiteSetting } from "@archivestream/node/contract";
import type { CollectionDecision } from "../../../model/collection-delivery.ts";

export interface DeclaredObject extends Pick<ArchiveCollection, "spec"> {
  readonly metadata: Pick<ArchiveCollection["metadata"], "name" | "uid" | "generation">;
}

/** A part of `acceptedSpec`. */
export interface Remembered {
  /** Those that apply. They stand in for the objects while these cannot be read. */
  readonly collectionObjects?: readonly DeclaredObject[];
  /** An object has declared `default`, so the implicit public one must not take its files. */
  readonly hadDefaultObject?: true;
}

export interface AppliedObjects {
  readonly remembered: Remembered;
  /** Of the collections that `spec.collections` does not have. */
  readonly names: readonly string[];
  readonly sites: readonly SiteSetting[];
  readonly siteCare: readonly SiteCareSetting[];
  readonly sources: readonly ConfinedSource[];
  /** By UID. */
  readonly decisions: ReadonlyMap<string, CollectionDecision>;
}

export function rememberedIn(document: SettingsDocument | undefined): Remembered {
  return document?.acceptedSpec ?? {};
}
