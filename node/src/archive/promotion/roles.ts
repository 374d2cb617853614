/** Decides the role of a member from the assignment of the primary. Pure. */

import type { PrimaryAssignment } from "../../contract/admin/primary-assignment.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import type { FederationDocument } from "../../contract/documents/documents.ts";

/** A document of another archive, as on a cloned volume, assigns nothing. */
export function assignmentOf(
  { name: archive, primary }: Required<Pick<NodeConfig, "name" | "primary">>,
  document: Pick<FederationDocument, "node" | "primary"> | undefined,
): PrimaryAssignment {
  if (document?.node === archive && document.primary !== undefined) return document.primary;
  return { term: primary.term ?? 0, state: "Active", name: primary.name, url: primary.url };
}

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
