/** The interface for finding what an archived page needs and the archive lacks. It is a part of `archive.ts`. */
import type { View } from "./view.ts";

export interface MissingResource {
  readonly url: string;
  /** The page, style or frame that references it. */
  readonly namedBy: string;
}

export interface PageResources {
  /** URL of the page, as stored. */
  readonly url: string;
  readonly timestamp: string;
  /** How many were looked up. */
  readonly resources: number;
  readonly missing: readonly MissingResource[];
  /** Whether there are more than are looked up. */
  readonly isCut: boolean;
}

export interface MissingResourceService {
  /** Checks the capture nearest to `timestamp`; `undefined` if the page itself is not held. */
  of(
    view: View,
    page: { readonly url: string; readonly timestamp: string },
    signal: AbortSignal,
  ): Promise<PageResources | undefined>;
}
