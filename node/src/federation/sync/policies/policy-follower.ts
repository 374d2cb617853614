/** Gives pulls, announcements and dry runs their new plan when policies, mirrors, peers or collections change. */

import type { FederationDocument } from "../../../contract/documents.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { background, type Timer } from "../../../platform/scheduling/background.ts";
import type { MirrorPlan } from "../mirrors/mirror-source.ts";
import type { PlanInput } from "./plan.ts";

/** The lists of policies in the federation settings. */
const SECTIONS = ["policies", "announcements", "dryRuns"] as const;
type Section = (typeof SECTIONS)[number];

export interface PolicyRunner {
  /**
   * Stops the work that the new plan changes, and starts what is new. Calls do not overlap. Never rejects.
   *
   * @param superseded - aborts when a newer plan is waiting, and when the node stops
   */
  readonly follow: (plan: PlanInput, superseded: AbortSignal) => Promise<void>;
  /** Resolves when all work has ended. */
  readonly stop: () => Promise<void>;
}

export interface FederationSource {
  /** Returns the peers and policies in effect; called often. */
  readonly federation: () => FederationDocument | undefined;
  /** Registers a listener that is called when peers, policies or collections may have changed. */
  readonly onSettingsChange: (listener: () => void) => void;
}

export interface PlanSource extends FederationSource {
  readonly nodeId: () => string;
  readonly collections: () => readonly CollectionConfig[];
  readonly mirrors?: () => readonly MirrorPlan[];
}

/** The operator delivers a new peer in two documents, and it cannot be called before both have arrived. */
const DEBOUNCE_MS = 500;

interface Following {
  /** Identifies the plan. */
  readonly key: string;
  readonly superseded: AbortController;
  readonly applied: Promise<void>;
}

export class PolicyFollower {
  readonly #source: PlanSource;
  readonly #runners: Readonly<Record<Section, PolicyRunner>>;
  readonly #following = new Map<Section, Following>();
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(source: PlanSource, runners: Readonly<Record<Section, PolicyRunner>>) {
    this.#source = source;
    this.#runners = runners;
  }

  start(): void {
    this.#source.onSettingsChange(() => this.planSoon());
    this.#apply();
  }

  planSoon(): void {
    this.#timer ??= background.after(DEBOUNCE_MS, () => this.#apply(), { ref: false });
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#timer?.cancel();
    const stopped = [...this.#following].map(async ([section, { superseded, applied }]) => {
      superseded.abort(new DOMException("the node is stopping", "AbortError"));
      await applied;
      await this.#runners[section].stop();
    });
    await Promise.all(stopped);
  }

  #apply(): void {
    this.#timer = undefined;
    const { federation, nodeId, collections } = this.#source;
    const document = federation();
    if (document === undefined || this.#isStopped) return;
    const mirrors = this.#source.mirrors?.() ?? [];
    for (const section of SECTIONS) {
      const { peers, [section]: policies = [] } = document;
      const plan = { document: { peers, policies }, nodeId: nodeId(), collections: collections() };
      this.#followIfChanged(section, section === "dryRuns" || mirrors.length === 0 ? plan : { ...plan, mirrors });
    }
  }

  #followIfChanged(section: Section, plan: PlanInput): void {
    const key = plan.document.policies.length === 0 && plan.mirrors === undefined ? "" : JSON.stringify(plan);
    const before = this.#following.get(section);
    if (key === before?.key) return;
    before?.superseded.abort(new DOMException("the policies changed", "AbortError"));
    const superseded = new AbortController();
    const applied = (before?.applied ?? Promise.resolve()).then(() =>
      superseded.signal.aborted ? undefined : this.#runners[section].follow(plan, superseded.signal),
    );
    this.#following.set(section, { key, superseded, applied });
  }
}
