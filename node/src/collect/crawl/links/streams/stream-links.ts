/** The files of a stream or a tiled image, and the limits that HLS, DASH and IIIF share. Pure. */
import { type Omission, unread } from "../../report/omissions.ts";
import { LinkSet } from "../link-set.ts";

/** Of a live stream, this much is taken, up to the moment at which its manifest was fetched. */
export const LIVE_SECONDS = 10 * 60;
/** For one manifest: five hours in ten qualities, with segments of two seconds. */
const MAX_FILES = 100_000;

export class StreamLinks {
  readonly #links = new LinkSet(MAX_FILES);
  /** Repetitions count too: a few bytes of a manifest can describe any number of segments. */
  #steps = 0;
  #isIncomplete = false;

  /** Counts one step of reading a manifest. @returns false if reading has to end */
  step(): boolean {
    this.#steps += 1;
    const isOver = this.#steps > 5 * MAX_FILES || this.#links.isFull;
    this.#isIncomplete ||= isOver;
    return !isOver;
  }

  add(link: string | undefined, base: string): void {
    if (link !== undefined && link !== "") this.#links.add(link, base);
  }

  /** Notes that the manifest has files whose URLs are not known or not taken. */
  leaveOut(): void {
    this.#isIncomplete = true;
  }

  get result(): { readonly embedded: readonly string[]; readonly omissions: readonly Omission[] } {
    const omissions = [...this.#links.omissions("stream"), ...unread("stream", this.#isIncomplete)];
    return { embedded: this.#links.list, omissions };
  }
}
