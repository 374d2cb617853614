/** The entries of FederationGroups in the settings document of one ArchiveNode, and the servers that they name. Pure. */
import { INVITATION_KEY } from "@archivestream/crds";
import { type GroupSetting, parseInvitation, type SettingsDocument } from "@archivestream/node/contract";
import { type CalledServer, calledServer } from "../../../cluster/called-server.ts";
import type { EntryFiles } from "./entry-paths.ts";

export function lastGroups(document: SettingsDocument | undefined): readonly GroupSetting[] {
  return (document?.entries.groups ?? []) as readonly GroupSetting[];
}

/** The name of the Secret with its invitation, if it has one. */
export function invitationSecretOf({ invitationFile }: GroupSetting): readonly string[] {
  return invitationFile?.split("/").slice(-2, -1) ?? [];
}

/** Addresses from the list of members are not among them: a pod must not be able to widen its own NetworkPolicy. */
export function groupServers({ groups = [], credentials }: EntryFiles): readonly CalledServer[] {
  const named = groups.flatMap(({ joins, members = [] }) => [...(joins ? [joins] : []), ...members]);
  const invited = groups.flatMap(invitationSecretOf).flatMap((secret) => {
    const parsed = parseInvitation(Buffer.from(credentials[secret]?.[INVITATION_KEY] ?? "", "base64").toString());
    return "invitation" in parsed ? parsed.invitation.addresses : [];
  });
  return [...named.flatMap(({ endpoints = [] }) => endpoints), ...invited].flatMap((url) => calledServer(url) ?? []);
}
