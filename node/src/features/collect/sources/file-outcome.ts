/** Counts, logs and describes what the archive did with a file of a source. */

import type { WaczReceipt } from "../../../archive/archive.ts";
import { IngestError } from "../../../archive/ingest/errors.ts";
import type { IngestReceipt } from "../../../archive/ingest/ingest-service.ts";
import { CodedError } from "../../../contract/coded-error.ts";
import { warningsOf } from "../../../model/files/upload-warnings.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import type { SourceMetrics } from "./metrics.ts";
import { notStored } from "./stored-problems.ts";

type Receipt = IngestReceipt | Omit<WaczReceipt, "hash" | "size">;

export interface OutcomeParts {
  readonly metrics: SourceMetrics;
  readonly logger: Logger;
}

interface Outcome<R> {
  readonly receipt?: R;
  readonly refusal?: CodedError;
  /** Why it was not stored completely, for people. */
  readonly problem: string | undefined;
}

const MAX_PROBLEM_CHARS = 300;
/** Permanent errors of the file itself. */
const PERMANENT_ERRORS: ReadonlySet<string> = new Set([
  "IngestError.NOT_AN_ARCHIVE",
  "IngestError.NOT_A_WACZ",
  "IngestError.COMPRESSED_IN_WACZ",
  "IngestError.CHANGED_IN_WACZ",
  "IngestError.WITHDRAWN",
]);

/** A refused file is not read again until it changes. @throws any error that may pass */
export async function outcomeOf<R extends Receipt>(
  taking: Promise<R>,
  about: { readonly source: string; readonly filename: string },
  parts: OutcomeParts,
): Promise<Outcome<R>> {
  try {
    const receipt = await taking;
    const problem = problemOf(receipt);
    countStored(receipt, { ...about, problem }, parts);
    return { receipt, problem: problem?.slice(0, MAX_PROBLEM_CHARS) };
  } catch (error) {
    if (!(error instanceof CodedError) || !PERMANENT_ERRORS.has(`${error.name}.${error.code}`)) throw error;
    parts.logger.warn({ ...about, err: error }, "skipped a file of a source");
    parts.metrics.countFile(about.source, "refused");
    const reason = error.code === "WITHDRAWN" ? withdrawnStartOf(error) : error.message;
    return { refusal: error, problem: reason && notStored(reason).slice(0, MAX_PROBLEM_CHARS) };
  }
}

/** A withdrawn file is meant to stay out, but nobody has decided that about the further captures of a longer one. */
function withdrawnStartOf(error: unknown): string | undefined {
  if (!(error instanceof IngestError) || error.code !== "WITHDRAWN" || error.details.isStart !== true) return undefined;
  return `it begins with the withdrawn file ${error.details.hash}`;
}

function countStored(
  receipt: Receipt,
  { problem, ...about }: { readonly source: string; readonly filename: string; readonly problem: string | undefined },
  { metrics, logger }: OutcomeParts,
): void {
  const { files, refused } = "files" in receipt ? receipt : { files: [receipt], refused: [] };
  if (problem !== undefined) logger.warn({ ...about, problem }, "stored a file of a source with warnings");
  for (const { created } of files) metrics.countFile(about.source, created ? "stored" : "held");
  for (const { filename: packed, error } of refused) {
    logger.warn({ ...about, packed, err: error }, "skipped a file in a WACZ file of a source");
    metrics.countFile(about.source, "refused");
  }
}

function problemOf(receipt: Receipt): string | undefined {
  const isMeant = ({ error }: WaczReceipt["refused"][number]): boolean =>
    error.code === "WITHDRAWN" && withdrawnStartOf(error) === undefined;
  const relevant =
    "files" in receipt ? { ...receipt, refused: receipt.refused.filter((one) => !isMeant(one)) } : receipt;
  const { warnings } = warningsOf(relevant);
  return warnings.length === 0 ? undefined : warnings.join("; ");
}
