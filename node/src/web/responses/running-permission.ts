/**
 * Cuts off a streamed response when it is no longer allowed. The permission is checked before each chunk, so that no
 * byte is sent after a restriction has taken effect, and a response that stays allowed is not disturbed.
 */
import type { FastifyRequest } from "fastify";
import type { AccessPolicy } from "../../archive/access.ts";
import type { Caller } from "../../archive/caller.ts";
import { type CallerOf, currentCaller } from "../requests/authenticate.ts";
import { requestState } from "../requests/request-state.ts";

export interface Permission {
  readonly access: Pick<AccessPolicy, "isViewable" | "isCopyable" | "watchRestrictions">;
  readonly callerOf: CallerOf;
  /** The collections whose content the response has. */
  readonly collections: readonly string[];
  /** From `watchRestrictions`, if content was read before its collections were known. */
  readonly hasNewRestriction?: () => boolean;
  /** Whether it has whole files, to which exclusions and embargoes do not apply. */
  readonly isWholeFiles?: boolean;
  /**
   * Whether the content may still be sent, after these collections got a new restriction or the caller's login ended.
   * Absent: any new restriction ends the response.
   */
  readonly confirm?: (caller: Caller) => Promise<boolean>;
}

type Confirm = Permission["confirm"];

const checks = requestState<
  FastifyRequest,
  { confirm: Confirm; readonly run: (confirm: Confirm) => Promise<boolean> }
>();

/** Call it as soon as the request is authorised, and before its content is read. */
export function whileAllowed(request: FastifyRequest, permission: Permission): void {
  const { callerOf, confirm } = permission;
  const run = permissionCheck(permission, callerOf(request), () => currentCaller(request, callerOf));
  checks.set(request, { confirm, run });
}

/** For content that comes with its own `permissionCheck`. */
export function whilePassing(request: FastifyRequest, run: () => Promise<boolean>): void {
  checks.set(request, { confirm: undefined, run });
}

/** The rule itself, also for content that is read in several requests. */
export function permissionCheck(
  permission: Omit<Permission, "callerOf" | "confirm">,
  first: Caller,
  current: () => Caller | undefined,
): (confirm?: Confirm) => Promise<boolean> {
  const { access, collections, isWholeFiles = false } = permission;
  const { hasNewRestriction = access.watchRestrictions(collections) } = permission;
  let { kind } = first;
  return async (confirm) => {
    const caller = current();
    if (caller === undefined) return false;
    const isOpen = (name: string) => (isWholeFiles ? access.isCopyable(caller, name) : access.isViewable(caller, name));
    if (!collections.every(isOpen)) return false;
    const hasLoggedOut = caller.kind !== kind;
    ({ kind } = caller);
    if (confirm === undefined) return !hasNewRestriction();
    return hasNewRestriction() || hasLoggedOut ? confirm(caller) : true;
  };
}

/** Sets `confirm` of the permission that the request has. */
export function confirmWith(request: FastifyRequest, confirm: Confirm): void {
  const check = checks.get(request);
  if (check === undefined) throw new Error("the request has no permission to confirm");
  check.confirm = confirm;
}

/** True for a response without a permission. A check that fails counts as a refusal. */
export async function isStillAllowed(request: FastifyRequest): Promise<boolean> {
  const check = checks.get(request);
  const isAllowed = (await check?.run(check.confirm).catch(() => false)) ?? true;
  if (!isAllowed) request.log.info("response cut off, because it is no longer allowed");
  return isAllowed;
}
