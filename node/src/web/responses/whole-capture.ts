/** Converts a recorded 206 response that covers the whole file into a 200. Browsers request videos that way. Pure. */
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";

const RANGE = /^bytes 0-(\d+)\/(\d+)$/;

export function wholeCapture(capture: RawCapture): RawCapture {
  if (capture.status !== 206) return capture;
  const isRange = ([name]: readonly [string, string]): boolean => name.toLowerCase() === "content-range";
  const [, last, size] = RANGE.exec(capture.headers.find(isRange)?.[1].trim() ?? "") ?? [];
  if (last === undefined || Number(last) + 1 !== Number(size)) return capture;
  return { ...capture, status: 200, headers: capture.headers.filter((header) => !isRange(header)) };
}
