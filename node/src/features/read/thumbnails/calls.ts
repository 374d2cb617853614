/** Calls of the two threads that make thumbnails. Their results are JPEG images, or absent if there can be none. */

import type { BrowserPod } from "../../../platform/config/env.ts";
import type { PagePlace, ReplaySource } from "../../collect/checks/compare-calls.ts";

// Types, not interfaces: they must fit the index signature of the calls.
export type ScaleCalls = { readonly scale: (screenshot: Uint8Array) => Uint8Array | undefined };

export type RenderCalls = {
  /** Fails if no browser can be started, which is not the fault of a page. */
  readonly start: (pod: BrowserPod | undefined) => Promise<void>;
  readonly render: (page: PagePlace) => Promise<Uint8Array | undefined>;
  /** Closes the browser. */
  readonly end: () => Promise<void>;
};

export interface RenderData {
  readonly source: ReplaySource;
  /** For the profile of the browser. */
  readonly folder: string;
  /** In shared memory. Notifying it ends the running call, which a message would have to wait for. */
  readonly interrupt: Int32Array<SharedArrayBuffer>;
}
