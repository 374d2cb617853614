/** Creates and connects the parts that follow the collections of peers, on the primary. */

import type { Component } from "../../../platform/lifecycle/component.ts";
import type { MirrorFiles, MirrorSource } from "../../sync/mirrors/mirror-source.ts";
import { createExposedFiles, type ExposureSources } from "../../sync/policies/exposed-files.ts";
import { IndexFiles } from "../index-only/index-files.ts";
import { IndexMirrors, type IndexMirrorsParts } from "../index-only/index-mirrors.ts";
import { type ComparerParts, CopyComparer } from "./copy-comparer.ts";
import { MirrorError } from "./errors.ts";
import { mirrorSourceOf } from "./file-plans.ts";
import type { FirstContacts } from "./first-contacts.ts";
import { Follower, type FollowerParts } from "./follower.ts";
import { GuardedFiles } from "./guarded-files.ts";
import { MirrorEditor, type MirrorEditorParts } from "./mirror-editor.ts";
import { type KeeperParts, MirrorKeeper } from "./mirror-keeper.ts";
import { listMirrors, offersOf } from "./mirror-reports.ts";
import type { Mirrors } from "./mirrors.ts";
import { OwnerWithdrawals, type OwnerWithdrawalsParts } from "./owner-withdrawals.ts";
import { PlacedMirrors } from "./placed-mirrors.ts";
import { Reopenings, type ReopeningsParts } from "./reopenings.ts";
import { ReplacedFiles } from "./replaced-files.ts";

export type MirrorsParts = Omit<
  KeeperParts &
    FollowerParts &
    MirrorEditorParts &
    OwnerWithdrawalsParts &
    IndexMirrorsParts &
    ComparerParts &
    ReopeningsParts & { readonly services: ExposureSources },
  | "exposed"
  | "guarded"
  | "comparer"
  | "reopenings"
  | "indexFiles"
  | "keeper"
  | "follower"
  | "withdrawals"
  | "replaced"
  | "followed"
  | "placed"
> & {
  /** Adopts a mirror that a group has placed here. @returns `false` if the mirror has to be adopted without a group */
  readonly adoptInGroup: (name: string, author: string, signal: AbortSignal) => Promise<boolean>;
};

export function createMirrors(given: MirrorsParts): {
  readonly service: Mirrors;
  readonly placed: PlacedMirrors;
  readonly awaitOwners: FirstContacts["wait"];
  readonly withdrawals: Pick<OwnerWithdrawals, "filesToDelete">;
  readonly comparer: Pick<CopyComparer, "replacedIn">;
  readonly files: MirrorSource;
  /** The state of the transfers of an index-only mirror. */
  readonly indexFilesOf: (name: string) => MirrorFiles | undefined;
  readonly components: readonly Component[];
} {
  const { services, records } = given;
  const indexFiles = new IndexFiles(given);
  const compare = (name: string): void => {
    given.compare(name);
    indexes.recheck(name);
  };
  const placed = new PlacedMirrors(services);
  const guarded = new GuardedFiles(given);
  const reopenings = new Reopenings({ ...given, guarded, compare, exposed: createExposedFiles(services) });
  const noteChecked: NonNullable<MirrorSource["noteChecked"]> = (name, hashes, refused, guardedFiles) => {
    reopenings.noteChecked(name, hashes, refused);
    return guarded.add(name, guardedFiles);
  };
  const comparer = new CopyComparer({ ...given, reopenings });
  const withdrawals = new OwnerWithdrawals({ ...given, indexFiles, reopenings, comparer });
  const shared = {
    ...given,
    placed,
    withdrawals,
    reopenings,
    guarded,
    comparer,
    replaced: new ReplacedFiles({ ...given, indexFiles }),
  };
  const keeper = new MirrorKeeper(shared);
  const follower = new Follower({ ...shared, keeper });
  const parts = { ...shared, keeper, follower };
  const exposed = createExposedFiles(services, noteChecked);
  const indexes: IndexMirrors = new IndexMirrors({ ...parts, indexFiles, exposed, followed: follower.views });
  const editor = new MirrorEditor(parts);
  const { add, change, remove, discard, checkRemoval, consent, decline, adopt, inherit, checkInheritance } = editor;
  const service: Mirrors = {
    followed: follower.views,
    indexOf: (name) => indexes.get(name)?.progress,
    list: (_signal, isCounted) => listMirrors(parts, isCounted),
    get: async (name) => {
      const found = (await listMirrors(parts)).find(({ status }) => status.name === name);
      if (found === undefined) throw new MirrorError("MIRROR_UNKNOWN", { name });
      return found;
    },
    offers: (peer, signal) => offersOf(parts, peer, signal),
    add,
    change,
    remove,
    discard,
    pendingOf: (name) => keeper.appliedTo(name) && keeper.pendingOf(name),
    declinedOf: (name) => keeper.declinedOf(name),
    hasDoubtfulWithdrawals: async (name) =>
      keeper.isUndoneDeletion(name) || (await withdrawals.hasDoubtful(name, follower.lifetime)),
    checkChange: editor.checkChange,
    checkRemoval,
    consent,
    decline,
    adopt: async (...request) => {
      if (!(await given.adoptInGroup(...request))) await adopt(...request);
    },
    checkAdoption: editor.checkAdoption,
    inherit,
    checkInheritance,
  };
  return {
    service,
    placed,
    awaitOwners: follower.firstContacts.wait,
    withdrawals,
    comparer,
    files: { ...mirrorSourceOf(follower.views, services, records), noteChecked },
    indexFilesOf: (name) => indexes.get(name)?.files,
    components: [comparer, follower, indexes],
  };
}
