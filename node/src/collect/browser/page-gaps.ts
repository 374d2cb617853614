/** Collects what the visit of one page cuts short, holds back or cannot record, for the report of the crawl. Pure. */
import type { OmissionKind } from "../crawl/report/crawl-report.ts";
import type { Omission } from "../crawl/report/omissions.ts";
import { withoutSessions, withoutTokens } from "../crawl/report/reported-urls.ts";
import type { SiteRequest } from "../safety/read-requests.ts";

/** Pages are untrusted. */
const MAX = {
  kept: 10_000,
  allChars: 4 * 1024 ** 2,
  keptChars: 4_096,
  nameChars: 200,
  named: 5,
  queryChars: 60,
  detailChars: 500,
};

export class PageGaps {
  readonly #subjects = new Map<OmissionKind, Map<string, string>>();
  #chars = 0;

  /**
   * @param subject - a request, a control or a reason
   * @param group - only its first subject is kept
   */
  add(kind: OmissionKind, subject: string, group = subject): void {
    const subjects = this.#subjects.get(kind) ?? new Map<string, string>();
    const key = printable(group);
    const hasRoom = subjects.size < (this.#chars < MAX.allChars ? MAX.kept : MAX.named);
    if (!hasRoom || subjects.has(key)) return;
    subjects.set(key, printable(subject));
    this.#chars += key.length;
    this.#subjects.set(kind, subjects);
  }

  /** Requests that differ only in the values of their query have one entry, since pages poll. */
  addRequest(kind: OmissionKind, { method, url, headers }: SiteRequest, reason?: string): void {
    // A beacon: the page cannot read the response.
    if (method === "POST" && headers["sec-fetch-mode"] === "no-cors") return;
    const shown = withoutTokens(url.slice(0, MAX.keptChars));
    const address = withoutQuery(shown);
    // That of a `POST` is left out, so that its address can be copied into the settings.
    const query = method === "GET" ? shown.slice(address.length) : "";
    // The beginning of a secret would not be recognised as one.
    const start = query.length > MAX.queryChars ? query.slice(0, MAX.queryChars).replace(/[^?&]*$/, "…") : query;
    const request = (rest: string) => `${method} ${address}${rest}${reason === undefined ? "" : ` (${reason})`}`;
    this.add(kind, request(start), request(query.replace(/[=\d][^&]*/g, "")));
  }

  /** With the names of all subjects. */
  namedOmissions(hide: (text: string) => string): readonly Omission[] {
    return this.omissions(hide).map((omission) => {
      const subjects = [...(this.#subjects.get(omission.kind)?.values() ?? [])];
      return { ...omission, names: subjects.map((subject) => hide(subject).slice(0, MAX.nameChars)) };
    });
  }

  /** @param hide - removes secrets from a text */
  omissions(hide: (text: string) => string = (text) => text): readonly Omission[] {
    return [...this.#subjects].map(([kind, subjects]) => {
      const named = hide([...subjects.values()].slice(0, MAX.named).join(", ")).slice(0, MAX.detailChars);
      return {
        kind,
        links: 0,
        detail: subjects.size > MAX.named ? `${named} and ${subjects.size - MAX.named} more` : named,
      };
    });
  }
}

const printable = (text: string): string => withoutSessions(text.slice(0, MAX.keptChars)).replace(/\p{C}/gu, " ");

export const withoutQuery = (url: string): string => url.split("?", 1)[0] ?? url;
