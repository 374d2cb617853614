/**
 * Recognises the leftover of a key rotation: the discovered object of an archive's former id. It must not ask for a
 * decision, because a block of that id would cut off the archive under its present one. Pure.
 */
import { isAdmittedByListOnly, proposes } from "../../model/admission-rule.ts";
import { formerIdsIn } from "../../model/report-index.ts";
import { type DiscoveryView, isForeign, type Reporter } from "./desired-peer.ts";

/** Also true without an object, which then must not be created for a node that has missed the rotation. */
export function isLeftover({ nodeID, reporters, stored, isFormerId }: DiscoveryView): boolean {
  const isUndecided = stored?.spec.admission === undefined || isAdmittedByListOnly(stored);
  const mayList = ({ node, listed }: Reporter) => proposes(node) && (listed?.has(nodeID) ?? true);
  if (isForeign(stored) || !isUndecided || reporters.some(mayList)) return false;
  const knowsAsFormer = ({ node, reports }: Reporter) =>
    node.status?.formerNodeIDs?.includes(nodeID) === true ||
    reports
      .flatMap(({ peers, discoveries }) => [peers?.peers, discoveries?.discoveries])
      .some((entries) => entries !== undefined && formerIdsIn(entries).has(nodeID));
  return isFormerId === true || stored?.status?.successor !== undefined || reporters.some(knowsAsFormer);
}
