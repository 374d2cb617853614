/** Calls `Trials.settle` on the primary: after a start, after changes that concern a trial, and every hour. */
import { messageOf } from "../../contract/coded-error.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { WriteFence } from "../../platform/lifecycle/write-fence.ts";
import { BackgroundTask } from "../../platform/scheduling/background-task.ts";
import { Wakeup } from "../../platform/scheduling/wakeup.ts";
import type { ArchiveServices } from "../archive.ts";
import type { AuditLogService } from "../edits/audit-log.ts";

interface UpkeepParts {
  readonly fence: WriteFence;
  readonly services: Pick<ArchiveServices, "trials" | "settings" | "holdings">;
  readonly changes: Pick<AuditLogService, "record">;
  /** Gets the reason of a failed pass, and `undefined` after one that succeeded. */
  readonly report: (problem: string | undefined) => void;
}

const CHECK_MS = DAY_MS / 24;
/** Every stored file starts another pass, because it may belong to a decided trial. */
const PAUSE_MS = 5_000;

export class TrialUpkeep extends BackgroundTask implements Component {
  readonly name = "trial upkeep";
  readonly #parts: UpkeepParts;
  readonly #wakeup = new Wakeup();

  constructor(parts: UpkeepParts) {
    super();
    this.#parts = parts;
  }

  override async start(): Promise<void> {
    const { trials, settings } = this.#parts.services;
    trials.onChange(this.#wakeup.wake);
    settings.onChange("collections", this.#wakeup.wake);
    await super.start();
  }

  protected async run(signal: AbortSignal): Promise<void> {
    const { fence, services, report } = this.#parts;
    while (!signal.aborted) {
      await fence.whenWritable(signal).catch(() => undefined);
      if (services.trials.list().length > 0) void services.holdings.nextChange().then(this.#wakeup.wake);
      const problem = await this.#pass(signal);
      if (signal.aborted) return;
      report(problem);
      if (problem === undefined) await this.#wakeup.wait(signal, CHECK_MS);
      await this.pause(PAUSE_MS);
    }
  }

  /** One trial that fails does not hold up the others. @returns the first problem */
  async #pass(signal: AbortSignal): Promise<string | undefined> {
    const { services, changes } = this.#parts;
    let problem: string | undefined;
    for (const { id, collection, of } of services.trials.list()) {
      if (signal.aborted) break;
      try {
        const isDiscarded = await services.trials.settle(id, signal);
        if (isDiscarded) await changes.record("", { action: "trash", collection, subject: `trial of ${of.key}` });
      } catch (error) {
        problem ??= `cannot move the files of a trial: ${messageOf(error)}`;
      }
    }
    return problem;
  }
}
