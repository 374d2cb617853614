/** Gives pulls, announcements and dry runs their new plan when policies, mirrors, peers or collections change. */

import type { FederationDocument } from "../../../contract/documents/documents.ts";
import type { PresentNodeId } from "../../../contract/identity/present-id.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { aborted } from "../../../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { ReconcileQueue } from "../../../platform/scheduling/reconcile-queue.ts";
import type { MirrorPlan } from "../mirrors/mirror-source.ts";
import type { PlanInput } from "./plan.ts";

/** The lists of policies in the federation settings. */
const SECTIONS = ["policies", "announcements", "dryRuns"] as const;
type Section = (typeof SECTIONS)[number];

export interface PolicyRunner {
  /**
   * Stops the work that the new plan changes, and starts what is new. Calls do not overlap. A rejection is retried.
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
  readonly nodeId: () => PresentNodeId;
  readonly collections: () => readonly CollectionConfig[];
  readonly mirrors?: () => readonly MirrorPlan[];
  readonly logger: Pick<Logger, "error">;
}

/** The operator delivers a new peer in two documents, and it cannot be called before both have arrived. */
const DEBOUNCE_MS = 500;
const PLAN = "plan";

export class PolicyFollower {
  readonly #source: PlanSource;
  readonly #runners: Readonly<Record<Section, PolicyRunner>>;
  readonly #queue = new ReconcileQueue({
    keys: () => [PLAN],
    reconcile: async () => this.#apply(),
    onError: (err) => this.#source.logger.error({ err }, "could not apply the policies; will retry"),
  });

  constructor(source: PlanSource, runners: Readonly<Record<Section, PolicyRunner>>) {
    this.#source = source;
    this.#runners = runners;
  }

  start(): void {
    this.#source.onSettingsChange(() => this.planSoon());
    this.#queue.start();
    // At once, so that a node that is ready reports its policies.
    this.#queue.run(PLAN).catch(() => undefined);
  }

  planSoon(): void {
    this.#queue.add(PLAN, DEBOUNCE_MS);
  }

  async stop(): Promise<void> {
    await this.#queue.stop();
    await Promise.all(SECTIONS.map((section) => this.#runners[section].stop()));
  }

  #apply(): undefined {
    const { federation, nodeId, collections } = this.#source;
    const document = federation();
    if (document === undefined) return;
    const mirrors = this.#source.mirrors?.() ?? [];
    for (const section of SECTIONS) {
      const { peers, [section]: policies = [] } = document;
      const plan = { document: { peers, policies }, nodeId: nodeId(), collections: collections() };
      this.#followIfChanged(section, section === "dryRuns" || mirrors.length === 0 ? plan : { ...plan, mirrors });
    }
  }

  #followIfChanged(section: Section, plan: PlanInput): void {
    const input = plan.document.policies.length === 0 && plan.mirrors === undefined ? "" : JSON.stringify(plan);
    const run = async (superseded: AbortSignal): Promise<void> => {
      await this.#runners[section].follow(plan, superseded);
      // The task lasts as long as its plan, so that the plan is applied only once.
      await aborted(superseded);
    };
    this.#queue.setTask(PLAN, section, { input, run });
  }
}
