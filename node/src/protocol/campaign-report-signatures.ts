/** The signed forms of a status and of a batch of log entries. Members pass them on unchanged. Pure. */
import { hash, type KeyObject } from "node:crypto";
import Type, { type Static } from "typebox";
import { canonicalJson } from "../contract/cryptography/canonical-json.ts";
import { DOMAINS } from "../contract/cryptography/domains.ts";
import { signValue } from "../contract/cryptography/signature.ts";
import { NodeIdSchema } from "../contract/documents/documents.ts";
import { DelegationSchema } from "../contract/identity/delegation.ts";
import { NAME } from "../contract/settings/fields.ts";
import { MemberStatusSchema, REPORT_LIMITS, Time } from "./campaign-reports.ts";
import { ownerStatementFlaw } from "./owner-statement.ts";

/** `id` is that of the definition. An owner chooses it, so it does not identify a campaign without the other two. */
export const CAMPAIGN_OF_REPORTS = {
  owner: NodeIdSchema,
  campaign: Type.String(NAME),
  id: Type.String({ pattern: "^[0-9a-f]{32}$" }),
};

const HeaderSchema = Type.Object({
  ...CAMPAIGN_OF_REPORTS,
  /** The node id of the signer. */
  member: NodeIdSchema,
  /** The time of signing, or one more than the last version of this member. */
  version: Time,
  delegation: DelegationSchema,
});
export type ReportHeader = Static<typeof HeaderSchema>;

const sig = Type.String({ maxLength: 128 });

export const SignedStatusSchema = Type.Object({
  report: Type.Object({ ...HeaderSchema.properties, status: MemberStatusSchema }),
  sig,
});
export type SignedStatus = Static<typeof SignedStatusSchema>;

/** Entries that a reader does not understand are passed on, and otherwise ignored. */
export const SignedBatchSchema = Type.Object({
  report: Type.Object({ ...HeaderSchema.properties, run: Time, entries: Type.Array(Type.Unknown(), { minItems: 1 }) }),
  sig,
});
export type SignedBatch = Static<typeof SignedBatchSchema>;

/** What identifies and orders reports. The signature is no part of it, because anyone can spell that differently. */
export interface ReportKey {
  readonly version: number;
  /** SHA-256 of the canonical form. */
  readonly hash: string;
}

export type Keyed<Signed> = ReportKey & { readonly signed: Signed; readonly bytes: number };

/** @throws if the report has no canonical form */
export function keyed<Signed extends SignedStatus | SignedBatch>(signed: Signed): Keyed<Signed> {
  const text = canonicalJson(signed.report);
  return { signed, version: signed.report.version, hash: hash("sha256", text), bytes: Buffer.byteLength(text) };
}

export const compareReports = (one: ReportKey, other: ReportKey): number =>
  one.version - other.version || Number(one.hash > other.hash) - Number(one.hash < other.hash);

export const signStatus = (report: SignedStatus["report"], serviceKey: KeyObject): SignedStatus => ({
  report,
  sig: signValue(DOMAINS.campaignStatus, report, serviceKey),
});

export const signBatch = (report: SignedBatch["report"], serviceKey: KeyObject): SignedBatch => ({
  report,
  sig: signValue(DOMAINS.campaignBatch, report, serviceKey),
});

/** @returns why the status is invalid; `undefined` if its member has signed it */
export function statusFlaw({ report, sig: signature }: SignedStatus, nowMs: number): string | undefined {
  const expected = { nowMs, maxBytes: REPORT_LIMITS.statusBytes, signer: report.member };
  return ownerStatementFlaw(DOMAINS.campaignStatus, report, signature, expected);
}

export function batchFlaw({ report, sig: signature }: SignedBatch, nowMs: number): string | undefined {
  const expected = { nowMs, maxBytes: REPORT_LIMITS.batchBytes, signer: report.member };
  return ownerStatementFlaw(DOMAINS.campaignBatch, report, signature, expected);
}
