/** Decides which steps an archive is offered for the collections of lost members. Pure. */
import type { GroupView, LostMember } from "./group-view.ts";

export type AdoptionStep = Pick<LostMember, "collections"> & { readonly owner: LostMember } & (
    | { readonly kind: "adopt" | "wait"; readonly adopter?: undefined }
    /** `yield`: the adopted collections are this archive's own. */
    | { readonly kind: "confirm" | "yield"; readonly adopter: string }
  );

export function adoptionStepsOf({ members, lostMembers = [] }: GroupView): readonly AdoptionStep[] {
  return lostMembers.flatMap((owner): readonly AdoptionStep[] => {
    const open = owner.collections.filter(({ state }) => state === "open");
    if (open.length === 0) return [{ kind: "wait", owner, collections: owner.collections }];
    const claiming = [...new Set(open.flatMap(({ adopters }) => adopters))];
    // An adoption beside an existing one would divide the holders.
    if (claiming.length === 0) return [{ kind: "adopt", owner, collections: open }];
    const kind = owner.nodeId === members[0]?.nodeId ? "yield" : "confirm";
    return claiming.map((adopter) => ({
      ...{ kind, owner, adopter },
      collections: open.filter(({ adopters }) => adopters.includes(adopter)),
    }));
  });
}

/** The arguments of `archive-node group` that take a step. */
export function adoptionCommand(
  group: string,
  kind: "adopt" | "confirm" | "yield",
  owner: string,
  adopter = "",
): string {
  if (kind === "adopt") return `adopt ${group} ${owner} --remove`;
  return `confirm-adoption ${group} ${kind === "yield" ? "self" : `${owner} --remove`} --by ${adopter}`;
}
