/** Makes a record of a capture that another archive has sent. It keeps the date of the capture, and says where and when it was copied. */
import { randomUUID } from "node:crypto";
import { rm } from "node:fs/promises";
import { STATUS_CODES } from "node:http";
import { join } from "node:path";
import type { RawCapture } from "../archive/archive.ts";
import { replayPath } from "../contract/collections/replay-path.ts";
import { epochSecondsOf } from "../model/captures/timestamp.ts";
import { isTruncated, TRUNCATED_FIELD } from "../model/captures/truncation.ts";
import { BROWSER_FIELD, browserFieldOf, browserSettingsOf } from "../model/replay/browser-settings.ts";
import { type Allowance, headOf, receive } from "./crawl/fetch/fetched-page.ts";
import { type NewRecord, sha1Field } from "./crawl/warc/warc-writer.ts";

export interface CopiedCapture extends AsyncDisposable {
  readonly record: NewRecord;
  /** True if the body was truncated. */
  readonly isCut: boolean;
}

/**
 * Closes the capture.
 *
 * @param folder - for its body, which is removed with the result
 * @throws what reading the capture throws; file system errors
 */
export async function copyCapture(
  capture: RawCapture,
  folder: string,
  allowance: Allowance,
  copiedAt: Date,
): Promise<CopiedCapture> {
  await using held = capture;
  const { url, timestamp, status, heldBy = "", source } = held;
  const headers = held.headers.filter(
    ([name]) => !/^(?:transfer-encoding|warc-truncated|warc-browser-settings)$/i.test(name),
  );
  const head = headOf({ status, statusText: STATUS_CODES[status] ?? "" }, headers);
  const browser = browserSettingsOf(held.headers);
  const path = join(folder, `${randomUUID()}.body`);
  const remove = () => rm(path, { force: true });
  try {
    const { body, isCut, payloadSha1, blockSha1 } = await receive(buffersOf(held.body), path, head, allowance);
    const record: NewRecord = {
      type: "response",
      url,
      date: new Date(epochSecondsOf(timestamp) * 1_000),
      contentType: "application/http; msgtype=response",
      fields: {
        "WARC-Payload-Digest": sha1Field(payloadSha1),
        [TRUNCATED_FIELD]: isTruncated(held) ? "unspecified" : undefined,
        [BROWSER_FIELD]: browser && browserFieldOf(browser),
        "WARC-Source-URI": source ?? `asfp://${heldBy}${replayPath("memento", timestamp, url)}`,
        "WARC-Creation-Date": copiedAt.toISOString(),
      },
      block: { head, body, sha1: blockSha1 },
    };
    return { record, isCut, [Symbol.asyncDispose]: remove };
  } catch (error) {
    await remove();
    throw error;
  }
}

async function* buffersOf(body: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer, void> {
  for await (const part of body) yield Buffer.from(part.buffer, part.byteOffset, part.byteLength);
}
