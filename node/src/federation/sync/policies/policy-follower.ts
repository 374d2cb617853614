/** Restarts pulls, announcements and dry runs when their policies or the peers in the federation document change. */
import type { FederationDocument } from "../../../contract/documents.ts";

/** The lists of policies in the federation document. */
const SECTIONS = ["policies", "announcements", "dryRuns"] as const;
type Section = (typeof SECTIONS)[number];

export interface PolicyRun extends Pick<FederationDocument, "peers" | "policies"> {
  /** Aborts when the policies or the peers change, and when the node stops. */
  readonly signal: AbortSignal;
  /** Resolves when the earlier runs of the same runner have ended. They are already aborted. */
  readonly previous: Promise<unknown>;
}

export interface PolicyRunner {
  /** Resolves when the work has ended. Never rejects. */
  readonly run: (run: PolicyRun) => Promise<void>;
}

export interface FederationSource {
  /** Returns the current document; called often. */
  readonly federation: () => FederationDocument | undefined;
  /** Registers a listener that is called when `federation` may return a different document. */
  readonly onFederationChange: (listener: () => void) => void;
}

/** A new peer is added to the trust document right after the federation document, and cannot be called before that. */
const DEBOUNCE_MS = 500;

interface ActiveRun {
  /** Identifies the policies and peers of the run. */
  readonly key: string;
  readonly abort: AbortController;
  readonly ended: Promise<unknown>;
}

export class PolicyFollower {
  readonly #source: FederationSource;
  readonly #runners: Readonly<Record<Section, PolicyRunner>>;
  readonly #runs = new Map<Section, ActiveRun>();
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(source: FederationSource, runners: Readonly<Record<Section, PolicyRunner>>) {
    this.#source = source;
    this.#runners = runners;
  }

  start(): void {
    this.#source.onFederationChange(() => {
      this.#timer ??= setTimeout(() => this.#apply(), DEBOUNCE_MS).unref();
    });
    this.#apply();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    const runs = [...this.#runs.values()];
    for (const { abort } of runs) abort.abort(new DOMException("the node is stopping", "AbortError"));
    await Promise.all(runs.map(({ ended }) => ended));
  }

  #apply(): void {
    this.#timer = undefined;
    const document = this.#source.federation();
    if (document === undefined || this.#isStopped) return;
    for (const section of SECTIONS) this.#restartIfChanged(section, document);
  }

  #restartIfChanged(section: Section, document: FederationDocument): void {
    const { peers, [section]: policies = [] } = document;
    const key = policies.length === 0 ? "" : JSON.stringify([policies, peers]);
    const before = this.#runs.get(section);
    if (key === before?.key) return;
    before?.abort.abort(new DOMException("the policies changed", "AbortError"));
    const abort = new AbortController();
    const previous = before?.ended ?? Promise.resolve();
    const running = this.#runners[section].run({ policies, peers, signal: abort.signal, previous });
    // Resolves to nothing, so that the results of earlier runs do not accumulate.
    const ended = Promise.all([previous, running]).then(() => undefined);
    this.#runs.set(section, { key, abort, ended });
  }
}
