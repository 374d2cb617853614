/** Calls and results of the comparison thread. They are plain data, because they are sent between threads. */

import type { PlannedStep, StepResult } from "../../../collect/browser/page-steps.ts";
import type { ReplayMode } from "../../../contract/config/replay-mode.ts";
import type { BrowserPod } from "../../../platform/config/env.ts";

export interface PagePlace {
  /** Where the listener of the check shows it: `http://20240506070809---town-example.localhost/`. */
  readonly shownAt: string;
  readonly mode: ReplayMode;
}

export interface ShownPage extends PagePlace {
  readonly collection: string;
  /** Of the original site. */
  readonly origin: string;
  /** Also tries the controls that were tried on other pages of the site. */
  readonly isThorough: boolean;
  readonly steps: readonly PlannedStep[];
}

export interface ComparedPage extends ShownPage {
  /** The crawl's screenshot (PNG) and its record of the rendered text, as stored. */
  readonly recorded: { readonly picture: Uint8Array; readonly text: string } | undefined;
  /** Where the browser runs, if the operator has started pods for that. */
  readonly pod: BrowserPod | undefined;
}

export interface Compared {
  /** 0: identical, 1: completely different; `picture` is absent if the recorded screenshot cannot be read. */
  readonly difference: { readonly picture: number | undefined; readonly text: number } | undefined;
  /** JPEG of the replayed page. */
  readonly preview: Uint8Array;
  readonly steps: readonly StepResult[];
}

// A type, not an interface: it must fit the index signature of the calls.
export type CompareCalls = {
  readonly compare: (page: ComparedPage) => Promise<Compared>;
  /** Closes the browser. */
  readonly end: () => Promise<void>;
};

/** How the thread reaches the archive, on a listener that serves only this thread. */
export interface ReplaySource {
  /** On 127.0.0.1. */
  readonly port: number;
  /** Secret headers. */
  readonly headers: Readonly<Record<string, string>>;
}
