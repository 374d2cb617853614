/** Decides the role of a member from the assignment of the primary. Pure. */

import type { PrimaryAssignment } from "../../contract/admin/primary-assignment.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import type { FederationDocument } from "../../contract/documents/documents.ts";

type Document = Pick<FederationDocument, "node" | "primary"> | undefined;

/** A document of another archive, as on a cloned volume, assigns nothing. */
export const assignmentIn = (document: Document, archive: string): PrimaryAssignment | undefined =>
  document?.node === archive ? document.primary : undefined;

export function assignmentOf(
  { name: archive, primary }: Required<Pick<NodeConfig, "name" | "primary">>,
  document: Document,
): PrimaryAssignment {
  const { term = 0, name, url } = primary;
  return assignmentIn(document, archive) ?? { term, state: "Active", name, url };
}

/** In an archive with a bucket, `NAME-reader-0` is a cache replica of `NAME-0`. It is never promoted. */
export const isCacheReplica = (member: string, primary: string): boolean =>
  member.replace(/\d+$/, "") === `${primary.replace(/\d+$/, "")}reader-`;

export function isPrimary({ name, state }: PrimaryAssignment, member: string): boolean {
  return name === member && state !== "Released";
}

/** Replicas keep running until the new primary is active, so that readers are served throughout a promotion. */
export function needsRestart(started: PrimaryAssignment, current: PrimaryAssignment, member: string): boolean {
  if (isPrimary(started, member)) return !isPrimary(current, member) || current.term !== started.term;
  if (isPrimary(current, member)) return true;
  const isSame = started.state === "Active" && started.term === current.term && started.url === current.url;
  return current.state === "Active" && !isSame;
}

/**
 * Whether a replica may open its journal to readers and to the primary without comparing it first.
 *
 * @param joined - the last term in which its journal was known to be a prefix of the primary's
 */
export function isJoined({ term, state }: PrimaryAssignment, joined: number): boolean {
  return joined === term || (state === "Starting" && joined === term - 1);
}
