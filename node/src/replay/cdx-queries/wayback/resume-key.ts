/**
 * The resume key, with which a client requests the rows after a response. It identifies the last row, and uses only
 * URL-safe characters because some clients escape it and some do not. Pure.
 */
import type { StoredCapture } from "../../../archive/catalog/stored-capture.ts";
import { badQuery } from "../errors.ts";

export interface ResumePosition {
  readonly urlkey: string;
  readonly timestamp: string;
  /** Distinguishes it from other captures of the same second. */
  readonly record: string;
}

export function positionOf({ urlkey, timestamp, hash, place }: StoredCapture): ResumePosition {
  return { urlkey, timestamp, record: `${hash.slice(0, 16)}.${place.offset}.${place.skip}` };
}

export function writeResumeKey(capture: StoredCapture): string {
  const { urlkey, timestamp, record } = positionOf(capture);
  return Buffer.from(`${timestamp} ${record} ${urlkey}`).toString("base64url");
}

/** @throws {CdxError} `BAD_QUERY` */
export function readResumeKey(key: string): ResumePosition {
  const text = Buffer.from(key, "base64url").toString();
  const [, timestamp, record, urlkey] = /^(\d{14}) ([\da-f]+\.\d+\.\d+) (.+)$/s.exec(text) ?? [];
  if (timestamp === undefined || record === undefined || urlkey === undefined) {
    throw badQuery("resumeKey", "pass it exactly as the previous response returned it");
  }
  return { urlkey, timestamp, record };
}
