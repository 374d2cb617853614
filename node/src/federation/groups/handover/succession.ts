/** The last step of a handover and of an adoption: the custody and the placement with which a collection goes on. Pure. */
import { type Custody, custodyOf, MAX_HOLDERS } from "../../../contract/collections/custody.ts";
import type { Placement } from "../../../contract/collections/placement.ts";
import { isAmong, type PresentId, type PresentNodeId } from "../../../contract/identity/present-id.ts";
import { type CollectionRecord, isDeletion, ownerCustody, recordRules } from "../../../protocol/collection-record.ts";
import type { HeldGroup } from "../interfaces.ts";

interface Succession {
  readonly group: HeldGroup;
  /** The last one of the former owner. */
  readonly record: CollectionRecord;
  /** The custodians to which this archive has consented. */
  readonly consented: readonly string[] | undefined;
  /** The former owner, unless it is lost. It takes the place of the new one. */
  readonly staying: readonly string[];
}

export const isUsableIn = (groupId: string | undefined, record: CollectionRecord): boolean =>
  record.placement?.group === groupId && !isDeletion(record) && recordRules(record) !== undefined;

export function successionOf(
  { presentId, nodeId }: { readonly presentId: PresentId; readonly nodeId: () => PresentNodeId },
  { group, record, consented = [], staying }: Succession,
): { readonly custody: Custody; readonly placement: Placement } {
  const others = (nodeIds: readonly string[] = []): string[] =>
    [...new Set(nodeIds.map(presentId))].filter((one) => one !== nodeId()).slice(0, MAX_HOLDERS);
  const { custodians, holders, copies } = ownerCustody(record);
  const custody = custodyOf({
    group: group.setting.name,
    custodians: others(custodians).filter(isAmong(consented, presentId)),
    ...(holders && { holders: others([...staying, ...holders]) }),
    ...(copies && { copies }),
  });
  return { custody, placement: placementAfter(group, record, others, staying) };
}

function placementAfter(
  { id = "", setting, members }: HeldGroup,
  { placement }: CollectionRecord,
  others: (nodeIds?: readonly string[]) => string[],
  staying: readonly string[],
): Placement {
  const { copies = 1, divided } = placement ?? {};
  const holders = others([...staying, ...(placement?.holders ?? [])]);
  const [substitutes, released] = [others(placement?.substitutes), others(placement?.released)];
  const custodians = others([...holders, ...substitutes, ...released]).filter((one) =>
    members.some(({ nodeId, isApproved }) => nodeId === one && isApproved),
  );
  const lists = { holders, substitutes, released, custodians };
  return { group: id, name: setting.name, copies, ...lists, ...(divided === true && { divided }) };
}
