/** Maps the groups that an OpenID provider reports to roles, and explains why they give none. Pure. */
import { createHash } from "node:crypto";
import { type Grants, ROLES, type Role } from "../../archive/caller.ts";
import type { RoleRule } from "../../contract/settings/roles.ts";

export type Claims = Readonly<Record<string, unknown>>;

interface RoleSettings {
  readonly roles: readonly RoleRule[];
  readonly groupsClaim?: string | undefined;
}

export interface RoleDecision {
  /** Absent: no rule applies. */
  readonly grants: Grants | undefined;
  /** The person's groups that have a rule, for {@link currentGrants}. */
  readonly groupIds: readonly string[];
  /** The provider left out the groups, because there are too many for a token. */
  readonly hasTooManyGroups: boolean;
  /** For the log, if the person has no role or may lack one. */
  readonly explanation: {
    readonly reason: string;
    readonly groupsClaim: string;
    readonly groupCount: number;
    readonly groups: readonly string[];
    readonly groupsWithRoles: readonly string[];
    /** Names only. */
    readonly claims: readonly string[];
  };
}

const DEFAULT_CLAIM = "groups";
const GUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;
const LOGGED_NAMES = 50;
const LOGGED_CHARS = 256;

export function decideRoles(claims: Claims, { roles, groupsClaim = DEFAULT_CLAIM }: RoleSettings): RoleDecision {
  const groups = groupsIn(claimAt(claims, groupsClaim));
  const names = new Set(groups.flatMap(namesOf));
  const matching = roles.filter(({ group }) => group === undefined || names.has(normalised(group)));
  const groupIds = [...new Set(matching.flatMap((rule) => groupIdOf(rule) ?? []))];
  const hasTooManyGroups = groups.length === 0 && isLeftOut(claims, groupsClaim);
  const groupsWithRoles = [...new Set(roles.flatMap(({ group }) => group ?? []))];
  const explanation = {
    reason: hasTooManyGroups ? TOO_MANY_GROUPS : mismatchOf(groups, groupsWithRoles),
    groupsClaim,
    groupCount: groups.length,
    groups: forLog(groups),
    groupsWithRoles: forLog(groupsWithRoles),
    claims: forLog(Object.keys(claims)),
  };
  return { grants: grantsOfRules(matching), groupIds, hasTooManyGroups, explanation };
}

/** An empty list counts: it says that the person is in no group. */
export function hasGroupsClaim(claims: Claims, groupsClaim: string = DEFAULT_CLAIM): boolean {
  const value = claimAt(claims, groupsClaim);
  return typeof value === "string" || Array.isArray(value);
}

/**
 * What the rules grant now to a person who logged in earlier.
 *
 * @returns `undefined` if no rule applies any more
 */
export function currentGrants(groupIds: readonly string[], rules: readonly RoleRule[]): Grants | undefined {
  const ids = new Set<string | undefined>([undefined, ...groupIds]);
  return grantsOfRules(rules.filter((rule) => ids.has(groupIdOf(rule))));
}

const knownIds = new WeakMap<RoleRule, string>();

/** A short digest, because a session must fit in a cookie. */
function groupIdOf(rule: RoleRule): string | undefined {
  if (rule.group === undefined) return undefined;
  const id = knownIds.get(rule) ?? createHash("sha256").update(normalised(rule.group)).digest("base64url").slice(0, 8);
  knownIds.set(rule, id);
  return id;
}

const TOO_MANY_GROUPS =
  "the provider left out the groups, as Entra ID does above 200: assign app roles and set groupsClaim to roles, or " +
  "send only the groups that are assigned to the application";

function mismatchOf(groups: readonly string[], groupsWithRoles: readonly string[]): string {
  if (groups.length === 0)
    return "the provider sent no groups in this claim: check groupsClaim, scope and the provider";
  if (groups.every((group) => GUID.test(group)) && !groupsWithRoles.some((group) => GUID.test(group))) {
    return "the provider sent ids of groups, and the roles name groups: use the ids in the roles";
  }
  const isSubgroup = (group: string) => groupsWithRoles.some((name) => group.endsWith(`/${name}`));
  return groups.some(isSubgroup)
    ? "a subgroup has the name that a role asks for: write its full path in the role"
    : "none of the groups has a role";
}

/** A name with dots is a claim of its own, such as a URL, or else a path, such as Keycloak's `realm_access.roles`. */
function claimAt(claims: Claims, name: string): unknown {
  return memberOf(claims, name) ?? name.split(".").reduce<unknown>(memberOf, claims);
}

function memberOf(value: unknown, name: string): unknown {
  const isThere = typeof value === "object" && value !== null && Object.hasOwn(value, name);
  return isThere ? (value as Claims)[name] : undefined;
}

/** Entra ID then refers to its own API instead (OpenID Connect Core, 5.6.2), or sends `hasgroups`. */
function isLeftOut(claims: Claims, name: string): boolean {
  if (memberOf(claims["_claim_names"], name) !== undefined) return true;
  return name === DEFAULT_CLAIM && String(claims["hasgroups"]) === "true";
}

/** Providers send a single group as a string. */
function groupsIn(value: unknown): readonly string[] {
  const groups: readonly unknown[] = Array.isArray(value) ? value : [value];
  return groups.filter((group) => typeof group === "string");
}

/**
 * Keycloak sends paths. A rule may leave out the first slash, but no parent: whoever manages `/guests` can create
 * `/guests/archivists`.
 */
function namesOf(group: string): readonly string[] {
  return group.startsWith("/") ? [group, group.slice(1)] : [normalised(group)];
}

function normalised(group: string): string {
  return GUID.test(group) ? group.toLowerCase() : group;
}

/** The highest role that any rule gives, in the archive and in each collection. */
function grantsOfRules(rules: readonly RoleRule[]): Grants | undefined {
  if (rules.length === 0) return undefined;
  let archive: Role | undefined;
  const collections = new Map<string, Role>();
  for (const { role, collection } of rules) {
    if (collection === undefined) archive = higher(archive, role);
    else collections.set(collection, higher(collections.get(collection), role));
  }
  return { archive, collections: Object.fromEntries(collections) };
}

function higher(one: Role | undefined, other: Role): Role {
  return one !== undefined && ROLES.indexOf(one) > ROLES.indexOf(other) ? one : other;
}

function forLog(names: readonly string[]): readonly string[] {
  return names.slice(0, LOGGED_NAMES).map((name) => name.slice(0, LOGGED_CHARS));
}
