/** What gzip members and zstd frames have in common: how one is opened, and how much of it is held in memory. */
import type { SourceWindow } from "./byte-source.ts";

/** A member within both limits is decoded in one call; a larger one is streamed. Bytes. */
export interface MemoryLimits {
  readonly stored: number;
  readonly decoded: number;
}

/**
 * For reading whole files, in a thread that does nothing else. The limits are high because every call has a fixed cost.
 */
export const WHOLE_FILE: MemoryLimits = { stored: 1 << 20, decoded: 8 << 20 };
/**
 * For reading one record in a thread that also serves requests. A member within these limits takes about a millisecond;
 * a larger one is streamed, and then Node decodes it in other threads.
 */
export const ONE_RECORD: MemoryLimits = { stored: 1 << 18, decoded: 1 << 18 };
/** Stored bytes that are tried at once as a run of small members. Neither twice nor half as much was faster. */
export const RUN_BYTES = 1 << 17;
/** Stored bytes that a probe decodes: enough for the first header line, and at most 1 MiB when decoded. */
export const PROBE_BYTES = 1 << 10;

/** Stored bytes of a streamed member: `read` counts those read so far; `length` is 0 until the end was checked. */
export interface StreamedMember {
  length: number;
  read: number;
}

/** A member that was decoded in memory; `length` counts its stored bytes. */
export interface WholeMember {
  readonly bytes: Uint8Array;
  readonly length: number;
}

/** Adjacent members. `length` counts the stored bytes that were tried, even when they held no run. */
export interface MemberRun {
  readonly members: readonly WholeMember[];
  readonly length: number;
}

export type MemberOutcome =
  | ({ readonly kind: "whole" } & WholeMember)
  | { readonly kind: "streamed"; readonly chunks: AsyncIterable<Uint8Array>; readonly member: StreamedMember }
  | { readonly kind: "skipped"; readonly length: number }
  | { readonly kind: "damaged"; readonly reason: string };

export interface MemberCodec {
  readonly name: "gzip" | "zstd";
  /** First byte of the magic, for a fast search. */
  readonly firstByte: number;
  startsAt(bytes: Uint8Array): boolean;
  /**
   * Checks from the first `PROBE_BYTES` of what may be a member whether a record could start in it. Cheap; never
   * throws.
   */
  probe(bytes: Uint8Array): boolean;
  open(window: SourceWindow, offset: number, limits: MemoryLimits): Promise<MemberOutcome>;
  /** Decodes several whole members from the start of `stored` in one call, if the codec can do that. Never throws. */
  readonly openRun?: (stored: Uint8Array) => MemberRun;
}

/** The stored bytes of a member are broken. The reader never passes this error on: it reports a `DamagedRange`. */
export class MemberDamage extends Error {
  override readonly name = "MemberDamage";
}

/** The stored bytes ended before the member did. What was decoded until then is intact. */
export class MemberTruncated extends MemberDamage {}
