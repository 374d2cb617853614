/**
 * Decides which digests of a record have to be computed, and compares them with the declared ones. A payload digest is
 * wrong only if it matches neither the payload, nor the payload in chunked form, nor the whole block: writers differ in
 * what they hash.
 */

import { fieldOf } from "../../model/captures/header-field.ts";
import { isSegment } from "../../model/captures/truncation.ts";
import { type ParsedDigest, parseDigest } from "./digest.ts";
import type { ArchiveRecord, DigestForm, DigestOutcome } from "./record.ts";

export interface DigestPlan {
  readonly block: ParsedDigest | undefined;
  readonly payload: ParsedDigest | undefined;
  /** Declared digests that cannot be computed. */
  readonly unsupported: number;
  readonly unsupportedFields: readonly string[];
  /** True when the record has a payload but declares no digest of it. The index then needs its SHA-1. */
  readonly ownSha1: boolean;
}

/** Maximum length quoted from a digest field that cannot be parsed. */
const MAX_SHOWN = 100;
const HAS_PAYLOAD: ReadonlySet<string> = new Set(["response", "resource", "metadata", "conversion"]);

export function digestPlan({ headers, type }: ArchiveRecord): DigestPlan {
  const blockField = fieldOf(headers, "warc-block-digest");
  const payloadField = fieldOf(headers, "warc-payload-digest");
  // NOTE: a revisit's payload digest is that of the record it refers to, and a segment's that of all segments.
  const ownField = type === "revisit" || isSegment(headers) ? undefined : payloadField;
  const block = blockField === undefined ? undefined : parseDigest(blockField);
  const payload = ownField === undefined ? undefined : parseDigest(ownField);
  const unsupportedFields = [
    ...(blockField !== undefined && block === undefined ? [`block digest ${blockField.slice(0, MAX_SHOWN)}`] : []),
    ...(ownField !== undefined && payload === undefined ? [`payload digest ${ownField.slice(0, MAX_SHOWN)}`] : []),
  ];
  const unsupported = unsupportedFields.length;
  return {
    block,
    payload,
    unsupported,
    unsupportedFields,
    ownSha1: payloadField === undefined && HAS_PAYLOAD.has(type),
  };
}

/**
 * Compares the declared digests with the computed ones.
 *
 * @param digestOf - computes the digest of one form of the record; `undefined` for a form that the record does not have
 */
export function digestOutcome(
  plan: DigestPlan,
  digestOf: (form: DigestForm, algorithm: string) => Buffer | undefined,
): DigestOutcome {
  if (plan.block === undefined && plan.payload === undefined && plan.unsupported === 0) return NO_DIGESTS;
  const fits = (form: DigestForm, { algorithm, bytes }: ParsedDigest): boolean =>
    digestOf(form, algorithm)?.equals(bytes) ?? false;
  const { block, payload, unsupported } = plan;
  const matched = payload === undefined ? undefined : PAYLOAD_FORMS.find((form) => fits(form, payload));
  const blockFits = block === undefined ? undefined : fits("block", block);
  const payloadFits = payload === undefined ? undefined : matched !== undefined;
  const notes = [
    ...(blockFits === false ? ["block digest does not match"] : []),
    ...(payloadFits === false ? ["payload digest does not match"] : []),
    ...plan.unsupportedFields.map((field) => `${field} is of an algorithm or a form that cannot be checked`),
  ];
  return {
    verified: Number(blockFits === true) + Number(payloadFits === true),
    mismatched: Number(blockFits === false) + Number(payloadFits === false),
    unsupported,
    matched,
    ...(notes.length === 0 ? {} : { notes }),
  };
}

const NO_DIGESTS: DigestOutcome = { verified: 0, mismatched: 0, unsupported: 0, matched: undefined };
/** Ordered by how often writers use them. */
const PAYLOAD_FORMS: readonly DigestForm[] = ["payload", "chunked-payload", "block"];
