/** Reads the header with which a Memento client asks for a time. Pure. */
import { timestampOf } from "../../model/captures/timestamp.ts";

const ACCEPTED = /^[A-Z][a-z]{2}, \d{2} [A-Z][a-z]{2} \d{4} \d{2}:\d{2}:\d{2} GMT$/;

/** @returns 14 digits; `undefined` if the header is absent or invalid */
export function acceptedTime(header: string | string[] | undefined): string | undefined {
  const time = new Date(String(header));
  return ACCEPTED.test(String(header)) && !Number.isNaN(time.getTime()) ? timestampOf(time) : undefined;
}
