/**
 * The responses that one page has got. When it is loaded again, or a control repeats a request, it gets them from here:
 * the site sees each request once, and the page gets what it will get in replay.
 */
import type { HeaderField } from "../../archive/warc/index.ts";
import type { SiteRequest } from "../safety/read-requests.ts";
import { requestName, withoutTime } from "./request-names.ts";

export interface Answer {
  readonly status: number;
  readonly headers: readonly HeaderField[];
  readonly chunks: readonly Buffer[];
}

const MAX_BYTES = { one: 8 * 1024 ** 2, all: 32 * 1024 ** 2 };
/** Counted for each response besides its body. */
const HEAD_BYTES = 2_048;
/** They differ between the loads of a page, and do not choose the response. */
const INCIDENTAL = /^(?:cookie|referer|cache-control|pragma|priority|if-.*|sec-.*|traceparent|sentry-trace|baggage)$/;

function keyOf({ method, url, headers, body }: SiteRequest): string {
  const fields = Object.entries(headers).filter(([name]) => !INCIDENTAL.test(name));
  // A page that polls would otherwise take all turns that the delay leaves for its controls.
  const name = requestName(withoutTime(url, Date.now()), body);
  return JSON.stringify([method, name, fields.sort(([a], [b]) => a.localeCompare(b))]);
}

const addressOf = ({ method, url }: SiteRequest): string => `${method} ${url.split("?", 1)[0]}`;

export class PageAnswers {
  readonly #answers = new Map<string, Answer>();
  #bytes = 0;

  /** Collects a response while it arrives. It is kept when `end` is called. */
  begin(request: SiteRequest, status: number, fields: readonly HeaderField[]) {
    const chunks: Buffer[] = [];
    let bytes = 0;
    const hold = (more: number) => {
      const hasRoom = bytes + more <= MAX_BYTES.one && this.#bytes + more <= MAX_BYTES.all;
      if (hasRoom) this.#bytes += more;
      bytes = hasRoom ? bytes + more : Number.POSITIVE_INFINITY;
      return hasRoom;
    };
    return {
      add: (chunk: Buffer): void => void (hold(chunk.length) && chunks.push(chunk)),
      end: (): void => {
        const key = keyOf(request);
        if (status === 429 || status >= 500 || !hold(HEAD_BYTES + key.length)) return;
        const answer = { status, headers: withoutCookies(fields), chunks };
        this.#answers.set(key, answer);
        if (request.method === "POST" && !this.#answers.has(addressOf(request)))
          this.#answers.set(addressOf(request), answer);
      },
    };
  }

  find(request: SiteRequest): Answer | undefined {
    return this.#answers.get(keyOf(request));
  }

  /** For a `POST` that a page sends on each load with another time or identifier: the response to the first one. */
  findSimilar(request: SiteRequest): Answer | undefined {
    return this.#answers.get(addressOf(request));
  }
}

/** The server may have renewed a session since. */
export const withoutCookies = (fields: readonly HeaderField[]): readonly HeaderField[] =>
  fields.filter(([name]) => name.toLowerCase() !== "set-cookie");
