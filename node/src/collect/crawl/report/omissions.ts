/** What the crawler leaves out of one document. Pure. */
import type { OmissionKind } from "./crawl-report.ts";

export interface Omission {
  readonly kind: OmissionKind;
  /** Links that are not followed; 0 if their number is unknown. */
  readonly links: number;
  /** Of a resource that the browser loaded. Default: that of the page. */
  readonly url?: string;
  /** Such as the requests or controls that are affected. */
  readonly detail?: string;
  /** All of them, of which `detail` has the first few. */
  readonly names?: readonly string[];
}

/** @returns nothing if no link is left out */
export const omitted = (kind: OmissionKind, links: number): readonly Omission[] => (links > 0 ? [{ kind, links }] : []);

/** For a part of a document that is not read, so that its links cannot be counted. */
export const unread = (kind: OmissionKind, isUnread: boolean): readonly Omission[] =>
  isUnread ? [{ kind, links: 0 }] : [];
