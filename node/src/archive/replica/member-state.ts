/**
 * Summarizes all that determines a member's responses to peers, so that two members can tell whether they would respond
 * alike. No request waits for it: after a change the state is unknown until the catalog has been read again.
 */
import { hash } from "node:crypto";
import type { CaptureIndex } from "../catalog/capture-index.ts";

export interface MemberState {
  /** Digest of the release, the rules and the catalog. */
  readonly content: string;
  /** Identifies the full-text engine and the files that it could not index. Absent while it is behind the catalog. */
  readonly textGaps?: string | undefined;
}

export interface MemberStateParts {
  readonly catalog: Pick<CaptureIndex, "read">;
  /** Returns another promise after each change of the catalog. */
  readonly nextChange: () => Promise<void>;
  /** Identifies the release and the rules. Those of files and of the operator change without a line in the journal. */
  readonly rules: () => string;
  readonly text: {
    readonly gapsUpTo: (sequence: number) => string | undefined;
    readonly textRemovedUpTo: () => number;
  };
  readonly monotonicMs: () => number;
}

interface CatalogState {
  readonly validUntil: Promise<void>;
  readonly summary: string;
  readonly lastSequence: number;
  readonly hasWithdrawnText: boolean;
}

/** Counting reads a row for each file. Pauses between reads limit it to a tenth of a thread. */
const PAUSE_PER_READ_TIME = 9;
const MAX_PAUSE_MS = 10_000;

/** Whether a replica may respond in the place of the primary. Pure. */
export function canAnswerFor(replica: MemberState | undefined, primary: MemberState, needsText: boolean): boolean {
  if (replica?.content !== primary.content) return false;
  if (!needsText) return true;
  return replica.textGaps !== undefined && replica.textGaps === primary.textGaps;
}

/** @returns a function that returns the current state, or `undefined` if it is unknown */
export function trackMemberState(parts: MemberStateParts): () => MemberState | undefined {
  const { monotonicMs } = parts;
  let known: CatalogState | undefined;
  let nextReadMs = 0;
  const refresh = async (): Promise<void> => {
    const startedMs = monotonicMs();
    if (startedMs < nextReadMs) return;
    nextReadMs = Number.POSITIVE_INFINITY;
    known = await readCatalog(parts).catch(() => undefined);
    nextReadMs = monotonicMs() + Math.min(MAX_PAUSE_MS, PAUSE_PER_READ_TIME * (monotonicMs() - startedMs));
  };
  return () => {
    const current = known?.validUntil === parts.nextChange() ? known : undefined;
    if (current === undefined || current.hasWithdrawnText) void refresh();
    return (
      current && {
        content: hash("sha256", `${current.summary} ${parts.rules()}`, "base64url"),
        textGaps: current.hasWithdrawnText ? undefined : parts.text.gapsUpTo(current.lastSequence),
      }
    );
  };
}

async function readCatalog({ catalog, nextChange, text }: MemberStateParts): Promise<CatalogState> {
  const validUntil = nextChange();
  // The position is read first, so that the other reads cover at least its lines.
  const { bytes, mark } = await catalog.read("journalPlace", undefined as never);
  // The counts reveal files of the journal that this member could not fetch or parse.
  const { blobs, captures } = await catalog.read("count", undefined as never);
  const lastSequence = await catalog.read("lastSequence", undefined as never);
  const withdrawn = await catalog.read("withdrawnAfter", { sequence: text.textRemovedUpTo(), limit: 1 });
  const summary = [bytes, mark, blobs, captures].join(" ");
  return { validUntil, summary, lastSequence, hasWithdrawnText: withdrawn.length > 0 };
}
