/** Chooses the captures to copy among those that an archive lists. Pure. */
import { surt } from "../../../archive/captures/surt.ts";
import type { OtherCapture } from "../../../federation/other-archives/other-archive.ts";
import type { ArchiveCopy } from "../../../model/crawls/archive-copies.ts";
import type { Task } from "./copy-store.ts";

/** The latest capture of an address, and those that are tried if it turns out to be an error or a redirect. */
const CANDIDATES = 4;

export class CaptureSelection {
  readonly #versions: ArchiveCopy["versions"];
  /** The preferred one first. */
  readonly #chosen = new Map<string, readonly OtherCapture[]>();

  constructor(versions: ArchiveCopy["versions"]) {
    this.#versions = versions;
  }

  get size(): number {
    return this.#chosen.size;
  }

  add(capture: OtherCapture): void {
    const { url, timestamp, status = 200 } = capture;
    if (status < 200 || status >= 400) return;
    const key = this.#versions === "all" ? `${timestamp} ${url}` : surt(url);
    const candidates = [...(this.#chosen.get(key) ?? []), capture].sort(byPreference);
    // Any number of captures without a status may all be redirects.
    const success = candidates.find((one) => one.status !== undefined && one.status < 300);
    const isKept = (one: OtherCapture, at: number) =>
      this.#versions === "all" ? at === 0 : at < CANDIDATES || one === success;
    this.#chosen.set(key, candidates.filter(isKept));
  }

  /** In the order of the list. */
  tasks(): readonly Task[] {
    const refOf = ({ url, timestamp, location, status }: OtherCapture) => ({ url, timestamp, location, status });
    return [...this.#chosen.values()].flatMap(([first, ...earlier]) =>
      first === undefined ? [] : { kind: "listed", ...refOf(first), mime: first.mime, earlier: earlier.map(refOf) },
    );
  }
}

/** The last captures of a site that has closed are often redirects to something else. */
function byPreference(one: OtherCapture, other: OtherCapture): number {
  // Unlike `isRedirect`, this includes 304, which has no content either.
  const lacksContent = ({ status = 200 }: OtherCapture) => Number(status >= 300);
  return lacksContent(one) - lacksContent(other) || Number(other.timestamp) - Number(one.timestamp);
}
