/** Entries of the kind `policies`. */
import Type, { type Static } from "typebox";
import { type PolicyEntry, PolicyEntrySchema } from "../documents/documents.ts";
import type { EntryKind, FieldProblem, Members } from "./entry-kind.ts";

export const DIRECTIONS = ["Pull", "Announce", "Both"] as const;

const copies = (description: string, absent: string) =>
  Type.Optional(Type.Integer({ minimum: 1, maximum: 100, description, "x-absent": absent }));

export const PolicySettingSchema = Type.Object({
  ...PolicyEntrySchema.properties,
  replication: Type.Optional(
    Type.Object(
      {
        minCopies: copies("With fewer reachable copies, new ones are made immediately.", "2"),
        targetCopies: copies("Desired number of copies.", "3"),
        maxCopies: copies("Surplus copies that policies made are deleted.", "5"),
      },
      {
        description: "How many archives should hold each file. Defaults adapt to the numbers that are set.",
        "x-absent": "this archive copies every file",
      },
    ),
  ),
  direction: Type.Optional(
    Type.Union([Type.Literal("Pull"), Type.Literal("Announce"), Type.Literal("Both")], {
      description: "`Pull` fetches missing files. `Announce` notifies the peers of new files. `Both` does both.",
      "x-absent": "`Pull`",
    }),
  ),
  dryRun: Type.Optional(Type.Boolean({ description: "Only counts what would be copied.", "x-absent": "false" })),
  suspend: Type.Optional(
    Type.Boolean({ description: "Starts no runs, and stops running transfers.", "x-absent": "false" }),
  ),
  priority: Type.Optional(
    Type.Integer({
      minimum: -1000,
      maximum: 1000,
      description: "If several policies cover a collection of a peer, a SyncPolicy wins, then the highest priority.",
      "x-absent": "0",
    }),
  ),
  createdMs: Type.Optional(
    Type.Integer({
      minimum: 0,
      description: "Set by commands and pages. Among policies of equal priority, the oldest applies.",
      "x-absent": "the order of the list applies",
    }),
  ),
});
export type PolicySetting = Static<typeof PolicySettingSchema>;

const { restores: _restores, ...userMembers } = PolicySettingSchema.properties;
/** What the configuration file and the API accept. With `restores`, copies would escape the rules of their sources. */
export const UserPolicySchema = Type.Object(userMembers);

export const POLICIES: EntryKind<PolicySetting> = {
  schema: PolicySettingSchema,
  editKind: "policy",
  keyOf: ({ name }) => name,
  keyField: "name",
  stored: { write: (policy) => policy, read: suspendedWithoutWindow },
  problemOf: policyProblem,
  fallback: withRestrictionsOf,
};

/** Unset values get the default, or the nearest value that is consistent with those that are set. */
export function copyCountsOf({
  minCopies,
  targetCopies,
  maxCopies,
}: NonNullable<PolicySetting["replication"]>): NonNullable<PolicyEntry["replication"]> {
  const least = minCopies ?? Math.min(2, targetCopies ?? 2, maxCopies ?? 2);
  const aim = targetCopies ?? Math.min(Math.max(3, least), maxCopies ?? 100);
  return { minCopies: least, targetCopies: aim, maxCopies: maxCopies ?? Math.max(5, aim) };
}

function policyProblem(policy: PolicySetting): FieldProblem | undefined {
  const { intervalSeconds, schedule, direction, dryRun, replication = {}, backoff = {} } = policy;
  if ((intervalSeconds === undefined) === (schedule === undefined))
    return { path: "/schedule", problem: "set either an interval or a schedule" };
  if (direction === "Announce" && dryRun === true)
    return { path: "/dryRun", problem: "a policy that only announces copies nothing that a dry run could count" };
  if (isEmptyList(policy.windows))
    return {
      path: "/windows",
      problem:
        "the list is empty, so no transfer may ever begin; add a window, or remove the list to transfer at any time",
    };
  const { minCopies, targetCopies, maxCopies } = copyCountsOf(replication);
  if (minCopies > targetCopies || targetCopies > maxCopies)
    return { path: "/replication", problem: "the minimum, target and maximum number of copies must not decrease" };
  if ((backoff.minSeconds ?? 0) > (backoff.maxSeconds ?? Number.POSITIVE_INFINITY))
    return { path: "/backoff", problem: "the shortest delay must not be longer than the longest" };
  return undefined;
}

/** A policy stops copying even if the rest of the entry is invalid. */
function withRestrictionsOf(valid: PolicySetting | undefined, written: Members): PolicySetting | undefined {
  const { suspend = false, dryRun = false, windows } = written;
  const isStopped = suspend !== false || isEmptyList(windows) || (dryRun !== false && valid?.dryRun !== true);
  return valid !== undefined && isStopped ? { ...valid, suspend: true } : valid;
}

/**
 * The API of earlier releases stored an empty list of windows as it was sent. Such a policy is suspended instead of
 * invalid, so that users can still see, resume and remove it.
 */
function suspendedWithoutWindow(stored: unknown): unknown {
  if (typeof stored !== "object" || stored === null) return stored;
  const { windows, ...others } = stored as Members;
  return isEmptyList(windows) ? { ...others, suspend: true } : stored;
}

function isEmptyList(value: unknown): boolean {
  return Array.isArray(value) && value.length === 0;
}
