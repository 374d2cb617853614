/** Who may see and change a campaign. The rules are those of crawls. */
import { requireRole } from "../../../archive/access.ts";
import { type Caller, hasRole, type Role } from "../../../archive/caller.ts";
import type { Creation, Options } from "../../../model/crawls/campaign-requests.ts";
import type { CampaignStatus } from "../../../protocol/campaign-status.ts";
import type { Services } from "../../services.ts";
import { requireRoleFor, roleFor } from "../crawls/permissions.ts";
import { governingCollection } from "./listed.ts";

type Parts = Pick<Services, "campaigns" | "access">;

/** It refuses before it says that a name is unknown. */
export function visibleCampaign({ campaigns }: Parts, name: string, caller: Caller): CampaignStatus {
  if (campaigns.service.get(name) === undefined) requireRole(caller, "contributor");
  const status = campaigns.status(name);
  requireRole(caller, "contributor", governingCollection(status));
  return status;
}

/** The role in the whole archive that a change needs, in addition to seeing the campaign. */
function roleToChange({ campaigns }: Parts, { name, role }: CampaignStatus, action: string): Role | undefined {
  // Taking part makes this archive fetch what another one chooses, and an invitation lets that one read the collection.
  if (role === "participant" || action === "invite" || action === "uninvite") return "administrator";
  return action === "pause" || action === "stop" ? undefined : roleFor(campaigns.entryOf(name) ?? {});
}

export function mayChange(parts: Parts, status: CampaignStatus, caller: Caller): boolean {
  const role = roleToChange(parts, status, "edit");
  return role === undefined || hasRole(caller, role);
}

export function authorizeChange(parts: Parts, name: string, action: string, caller: Caller): void {
  const role = roleToChange(parts, visibleCampaign(parts, name, caller), action);
  if (role !== undefined) requireRole(caller, role);
}

/** For settings that an edit introduces. */
export function authorizeOptions({ networks = "public", session, group }: Options, caller: Caller): void {
  if (group !== undefined) requireRole(caller, "administrator");
  requireRoleFor({ networks, session: session ?? undefined }, caller);
}

/** @returns the request with its defaults: the caller's first collection, and only public addresses */
export function authorizedCreation({ access }: Parts, wanted: Creation, caller: Caller): Creation {
  const { collection = access.allWritable(caller)[0]?.name ?? "", networks = "public", invite = [] } = wanted;
  access.writable(caller, collection);
  authorizeOptions(wanted, caller);
  if (invite.length > 0) requireRole(caller, "administrator");
  return { ...wanted, collection, networks };
}
