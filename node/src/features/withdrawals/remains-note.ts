/** Tells the audit log that a withdrawal has not deleted the bytes of a file. */
import type { WithdrawnBlob } from "../../archive/services/withdrawal-service.ts";

export function remainsNote({ remainsAt }: WithdrawnBlob): string {
  return remainsAt === undefined ? "" : ` (its bytes remain at source ${remainsAt})`;
}
