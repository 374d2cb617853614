/** Why a change of mirrors is refused. Codes appear in logs: add new ones, never rename. */
import { type CodedErrorOf, errorKind } from "../../../contract/coded-error.ts";

export interface MirrorErrorDetails {
  readonly MIRROR_UNKNOWN: { readonly name: string };
  /** A mirror of this name has other settings, or has files of another collection. */
  readonly MIRROR_EXISTS: { readonly name: string };
  /** This archive mirrors the collection under the name `name`. */
  readonly ALREADY_MIRRORED: { readonly name: string };
  /** A local collection has this name, or files are stored under it. */
  readonly MIRROR_NAME_TAKEN: { readonly name: string };
  readonly MIRROR_NAME_RESERVED: { readonly name: string };
  readonly MIRROR_ADOPTED: { readonly name: string };
  /** The trust document forbids the entries of users. */
  readonly MIRROR_FORBIDDEN: Record<string, never>;
  /** The mirror of another owner cannot be taken over. */
  readonly FILES_NOT_OWNERS: { readonly name: string };
  readonly TAKE_OVER_RUNNING: { readonly name: string };
  /** In these three, `peer` is the name to show. */
  readonly MIRRORS_UNSUPPORTED: { readonly peer: string };
  readonly MIRROR_PEER_UNREACHABLE: { readonly peer: string; readonly reason: string };
  readonly NOT_OFFERED: { readonly peer: string; readonly collection: string };
  readonly CONSENT_OUTDATED: { readonly name: string };
  readonly OWNER_REACHABLE: { readonly name: string };
  readonly NOT_ADOPTABLE: { readonly name: string; readonly reason: string };
}

export const MirrorError = errorKind<MirrorErrorDetails>("MirrorError", {
  MIRROR_UNKNOWN: ({ name }) => `there is no mirror ${name}; see archive-node mirror list`,
  MIRROR_EXISTS: ({ name }) => `the name ${name} belongs to a different mirror; choose another name`,
  ALREADY_MIRRORED: ({ name }) => `this archive already mirrors that collection as ${name}`,
  MIRROR_NAME_TAKEN: ({ name }) =>
    `this archive has its own collection ${name}; choose another name, or let the mirror take it over`,
  MIRROR_NAME_RESERVED: ({ name }) => `the name ${name} stays reserved after its deletion; choose another name`,
  MIRROR_ADOPTED: ({ name }) => `this archive has adopted ${name}, so it is no longer a mirror`,
  MIRROR_FORBIDDEN: () => "mirrors of this archive are managed externally, so this one has no effect",
  FILES_NOT_OWNERS: ({ name }) =>
    `${name} has files of its former owner that the new one lacks; wait until it has them, or choose another name`,
  TAKE_OVER_RUNNING: ({ name }) => `the take-over of ${name} has not finished; try again later`,
  MIRRORS_UNSUPPORTED: ({ peer }) =>
    `${peer} runs a release that cannot be mirrored; ask its administrator to upgrade, or copy its files with a policy`,
  MIRROR_PEER_UNREACHABLE: ({ peer, reason }) => `cannot reach ${peer}: ${reason}`,
  NOT_OFFERED: ({ peer, collection }) =>
    `${peer} does not offer a collection ${collection} to this archive; if it is restricted, its owner must admit this archive, or name it as a custodian`,
  CONSENT_OUTDATED: ({ name }) => `this change of ${name} is no longer pending; review the pending changes again`,
  OWNER_REACHABLE: ({ name }) => `the owner of ${name} still responds; only an orphaned collection can be adopted`,
  NOT_ADOPTABLE: ({ name, reason }) => `${name} cannot be adopted: ${reason}`,
});
export type MirrorError<C extends keyof MirrorErrorDetails = keyof MirrorErrorDetails> = CodedErrorOf<
  MirrorErrorDetails,
  C
>;
