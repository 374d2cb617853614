/** Decides which personal tokens a caller may create, see and revoke. */
import { type Caller, hasRole, identityOf, ROLES, type Role, type TokenCaller } from "../../../archive/caller.ts";
import type { PersonalToken, PersonalTokens } from "../../../web/login/personal-tokens.ts";

/** The personal token or the account on which the caller's role depends, and with it that of the tokens it creates. */
export function credentialOf(caller: Caller): Pick<TokenCaller, "tokenId" | "groupIds"> {
  return caller.kind === "token" ? caller : {};
}

/** A token can be shared, so it issues others only for an administrator. */
export function issuableRoles(
  tokens: Pick<PersonalTokens, "canIssue">,
  caller: Caller,
  collection: string | undefined,
): readonly Role[] {
  const { tokenId } = credentialOf(caller);
  if (tokenId !== undefined && !(hasRole(caller, "administrator", collection) && tokens.canIssue(tokenId))) return [];
  return ROLES.filter((role) => hasRole(caller, role, collection));
}

export function mayManage(caller: Caller, { owner }: PersonalToken): boolean {
  return (owner !== undefined && owner === identityOf(caller)) || hasRole(caller, "administrator");
}
