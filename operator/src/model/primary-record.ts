/**
 * Which pod of an archive is the primary, and how far a promotion is, as the operator records it in an annotation.
 * Pure.
 */
import { ANNOTATIONS } from "@archivestream/crds";
import Type, { type Static } from "typebox";
import { Value } from "typebox/value";
import { podName } from "../cluster/names.ts";

const Ordinal = Type.Integer({ minimum: 0, maximum: 31 });

const Choice = Type.Integer({ minimum: 1 });

/** RFC 3339. */
const Time = Type.String({ maxLength: 32 });

/** The time in which a primary has not served. */
const OutageSchema = Type.Object({
  since: Time,
  /** The id of the first container that started in it. */
  firstStart: Type.Optional(Type.String({ maxLength: 80 })),
  /** When the last replica stopped too, if the operator saw that. The time until then counts for the delay. */
  replicasStoppedAt: Type.Optional(Time),
  /** The primary's container ended on a machine that runs. */
  hasCrashed: Type.Optional(Type.Literal(true)),
});
export type Outage = Readonly<Static<typeof OutageSchema>>;

/** See docs/internals/fencing.md. */
const RecordedFencingSchema = Type.Object({
  choice: Choice,
  successor: Ordinal,
  /** UID of the primary's pod that reported this choice. Recorded, because a new leader cannot ask a dead primary. */
  acknowledgedBy: Type.Optional(Type.String({ maxLength: 64 })),
  outage: Type.Optional(OutageSchema),
  /** The start of an outage in which the successor was nearly current. A restart makes that pod forget it. */
  wasCurrentAt: Type.Optional(Time),
  /** Only while `Released`, and until the term ends. */
  isRevoked: Type.Optional(Type.Literal(true)),
});
export type RecordedFencing = Readonly<Static<typeof RecordedFencingSchema>>;

/** Released operators ignore new members, but read a record with a new value of a known member as the first one. */
const PrimaryRecordSchema = Type.Object({
  /** As in the node's contract. */
  term: Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }),
  state: Type.Union([Type.Literal("Released"), Type.Literal("Starting"), Type.Literal("Active")]),
  ordinal: Ordinal,
  /** While `Released`: the pod that is to become the primary. */
  successor: Type.Optional(Ordinal),
  /** While `Released`: UID of the pod that may not know of the release; empty when there is none. */
  uninformedPod: Type.Optional(Type.String({ maxLength: 64 })),
  /** While `Released`: the primary was ready when the handover began, so nothing may be lost. */
  isPlanned: Type.Optional(Type.Literal(true)),
  /** The primary's pod was terminating. Not a `cause`, because released operators discard a record with an unknown one. */
  isSwitchover: Type.Optional(Type.Literal(true)),
  cause: Type.Optional(Type.Union([Type.Literal("Requested"), Type.Literal("Failover"), Type.Literal("ScaleDown")])),
  /** What the last promotion could have lost. */
  risk: Type.Optional(Type.String({ maxLength: 512 })),
  fencing: Type.Optional(RecordedFencingSchema),
  /** Outlasts `fencing`, so that no number is used twice. */
  lastChoice: Type.Optional(Choice),
  /** Former primaries whose volumes may have changes that the primary lacks. */
  unmerged: Type.Optional(Type.Array(Ordinal)),
  /** When the last failovers for crashes began. A promotion on request clears the list. */
  crashFailovers: Type.Optional(Type.Array(Time)),
  /** The start of the last outage in which those failovers ruled out another. */
  crashLimitAt: Type.Optional(Time),
  /** Grows with each change, so that an earlier record of the same term can be told from a later one. */
  revision: Type.Optional(Type.Integer({ minimum: 0 })),
});
export type PrimaryRecord = Readonly<Static<typeof PrimaryRecordSchema>>;

/** The `risk` of a promotion whose successor had the whole journal. */
export const NO_RISK = "nothing was lost";

const FIRST: PrimaryRecord = { term: 0, state: "Active", ordinal: 0 };

/** @param annotations - of an ArchiveNode, or of one of its claims */
export function primaryRecord(annotations: Readonly<Record<string, string>> | undefined): PrimaryRecord {
  const text = annotations?.[ANNOTATIONS.primary];
  if (text === undefined) return FIRST;
  try {
    const value: unknown = JSON.parse(text);
    return Value.Check(PrimaryRecordSchema, value) ? value : FIRST;
  } catch {
    return FIRST;
  }
}

export function recordAnnotations(record: PrimaryRecord): Record<string, string> {
  return { [ANNOTATIONS.primary]: JSON.stringify(record) };
}

/** The record to store in place of `before`. */
export function revised(before: PrimaryRecord, next: PrimaryRecord): PrimaryRecord {
  return { ...next, revision: (before.revision ?? 0) + 1 };
}

/** A revocation lasts until its term ends, so it outranks any revision of that term. */
export function isLater(one: PrimaryRecord, other: PrimaryRecord): boolean {
  const revocations = Number(one.fencing?.isRevoked === true) - Number(other.fencing?.isRevoked === true);
  return (one.term - other.term || revocations || (one.revision ?? 0) - (other.revision ?? 0)) > 0;
}

/** The pod that ingests files. The others are read replicas, which copy from it. */
export function primaryPod({ name, primary }: { readonly name: string; readonly primary: PrimaryRecord }): string {
  return podName(name, primary.ordinal);
}

/** A StatefulSet removes its last pods, so it shrinks only after the role has moved to a pod that stays. */
export function podsNeeded(replicas: number, { ordinal, successor = 0 }: PrimaryRecord): number {
  return replicas === 0 ? 0 : Math.max(replicas, ordinal + 1, successor + 1);
}
