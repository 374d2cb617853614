/** Learns what the index of a package needs to know of a record, while its stored bytes pass. Pure. */
import { createHash } from "node:crypto";
import { crc32 } from "node:zlib";
import { recordStart } from "../../archive/warc/index.ts";

export interface RecordFacts {
  /** The SHA-256 of the stored bytes, still compressed, as py-wacz writes it. Hex. */
  readonly digest: string;
  /** Of its date. The catalog has only seconds. */
  readonly milliseconds: number;
  /** False if its heads keep ReplayWeb.page from showing it. */
  readonly opens: boolean;
  /** The CRC-32 of the address that a revisit names. */
  readonly named: number;
}

const HEAD_BYTES = 4_096;

export class RecordProbe {
  readonly #digest = createHash("sha256");
  #start = Buffer.alloc(0);

  update(bytes: Uint8Array): void {
    this.#digest.update(bytes);
    const room = HEAD_BYTES - this.#start.length;
    if (room > 0) this.#start = Buffer.concat([this.#start, bytes.subarray(0, room)]);
  }

  /** Call it once, after the last bytes. */
  facts(): RecordFacts {
    const digest = this.#digest.digest("hex");
    const text = recordStart(this.#start)?.toString("latin1", 0, 4 * HEAD_BYTES);
    if (text === undefined) return { digest, milliseconds: 0, opens: true, named: 0 };
    const [warc = "", http = ""] = text.split(/\r?\n\r?\n/, 2);
    const dateMs = Date.parse(fieldIn(warc, "warc-date"));
    return {
      digest,
      milliseconds: Math.max(0, dateMs % 1_000) || 0,
      opens: !Number.isNaN(dateMs) && opens(warc, http),
      named: crc32(Buffer.from(fieldIn(warc, "warc-refers-to-target-uri"), "latin1")),
    };
  }
}

/**
 * The player finds the original of a revisit only by address and date, and sends no content with status 304. Of the
 * responses to requests for a range, it reads only those that have the whole file.
 */
function opens(warc: string, http: string): boolean {
  const status = /^HTTP\S* +(\d{3})/.exec(http)?.[1];
  if (fieldIn(warc, "warc-type") === "revisit") {
    const isNamed = /^\w/.test(fieldIn(warc, "warc-refers-to-target-uri"));
    return isNamed && fieldIn(warc, "warc-refers-to-date") !== "" && status !== "304";
  }
  const length = Number(fieldIn(http, "content-length"));
  return status !== "206" || fieldIn(http, "content-range") === `bytes 0-${length - 1}/${length}`;
}

function fieldIn(head: string, name: string): string {
  return new RegExp(`^${name}:(.*)`, "im").exec(head)?.[1]?.trim() ?? "";
}
