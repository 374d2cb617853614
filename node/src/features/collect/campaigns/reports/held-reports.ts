/** Keeps an exchange of reports for each campaign that is held here, and deletes the reports of those that are gone. */

import { background, type Timer } from "../../../../platform/scheduling/background.ts";
import type { LogEntry, MemberStatus } from "../../../../protocol/campaign-reports.ts";
import { type DefinitionStore, isOwn, keyOf, ownRef } from "../definitions/definition-store.ts";
import { refOf } from "../definitions/follower.ts";
import type { HeldCampaigns } from "../definitions/held-campaigns.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import { CampaignError } from "../errors.ts";
import type { HeardStatus } from "../progress/reports.ts";
import type { EntryList } from "./batch-log.ts";
import { CampaignExchange, type ExchangeParts } from "./campaign-exchange.ts";
import type { ReportCalls } from "./report-calls.ts";
import { ReportServer } from "./report-server.ts";
import { type ReportEdits, ReportStore, storedReportKeys } from "./report-store.ts";

export interface ReportsParts
  extends Pick<
    ExchangeParts,
    "keys" | "fence" | "current" | "movesSince" | "failed" | "rejected" | "refused" | "unreachable" | "watches"
  > {
  readonly definitions: Pick<HeldCampaigns, "all" | "onChange">;
  /** Reports are kept for as long as their definition is, even while its entry has no effect. */
  readonly stored: Pick<DefinitionStore, "get" | "wasStored">;
  readonly edits: ReportEdits;
  readonly calls: ReportCalls;
}

interface Open {
  readonly exchange: CampaignExchange;
  readonly loaded: Promise<void>;
  /** Set when the campaign is no longer held. */
  leaving?: Timer | undefined;
}

/** The others fetch the last results of an archive that leaves, and its status, while they are still its guests. */
const LINGER_MS = 25_000;
const RELOAD_MS = 10_000;

const storageKey = (held: HeldCampaign): string =>
  `${keyOf(held.role === "owner" ? ownRef(held.name) : refOf(held.participation))}/${held.definition.id}`;

/** Only on the primary. Reading is cheap: everything is in memory. Members are named by their present node ids. */
export class HeldReports {
  readonly server: ReportServer;
  readonly #parts: ReportsParts;
  /** By storage key. */
  readonly #open = new Map<string, Open>();
  readonly #listeners = new Set<(name: string) => void>();
  readonly #changed = new Set<string>();
  /** Loading and deleting, one after the other. */
  #storage: Promise<void> = Promise.resolve();
  #unsubscribe: (() => void) | undefined;
  #isFollowing = false;

  constructor(parts: ReportsParts) {
    this.#parts = parts;
    const exchanges = () => Array.from(this.#open.values(), ({ exchange }) => exchange);
    this.server = new ReportServer({ exchanges, current: parts.current });
  }

  /** Call it after the definitions are loaded. */
  async load(): Promise<void> {
    this.#unsubscribe = this.#parts.definitions.onChange(this.#update);
    this.#update();
    await this.#inTurn(() => this.#deleteUnused());
  }

  /** Starts or ends the polls of the other members. */
  follow(isFollowing: boolean): void {
    this.#isFollowing = isFollowing;
    for (const open of this.#open.values()) {
      if (isFollowing) this.#follow(open);
      else open.exchange.endPolls();
    }
  }

  async stop(): Promise<void> {
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
    for (const [key, open] of this.#open) this.#close(key, open);
    await this.#storage;
  }

  /** Of the present members that have published one, including this archive. */
  readonly statuses = (name: string): ReadonlyMap<string, HeardStatus> =>
    this.#named(name)?.exchange.heard() ?? new Map();
  /** The runs that have entries, the oldest first. A member chooses its runs freely, so check them. */
  readonly runs = (name: string): readonly number[] => this.#named(name)?.exchange.logs.runs() ?? [];
  /** By member, also of former members. Each list only grows. When a log is replaced, it is another list. */
  readonly logs = (name: string, run: number): ReadonlyMap<string, EntryList> =>
    this.#named(name)?.exchange.logs.entries(run) ?? new Map();
  /** Every member has been asked for its reports since the start or since joining, and has responded or failed to. */
  readonly isCaughtUp = (name: string): boolean => this.#named(name)?.exchange.isCaughtUp === true;
  /**
   * Whether every live member that can be reached has the claims that this archive has published, and this archive has
   * the claims that they had then. Of two members that claim a site at once, at least one thus knows of the other.
   */
  readonly isAcknowledged = (name: string): boolean => this.#named(name)?.exchange.isAcknowledged === true;

  /** Called after any of the above has changed, also when a lease expires. @returns unsubscribes */
  readonly onChange = (listener: (name: string) => void): (() => void) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  /**
   * Sets this archive's status, which `statuses` shows at once. Call it as often as you like: an equal status is ignored,
   * and one that differs only in the numbers of its claims is sent later. Leases are renewed without it. When the
   * campaign is no longer held, the state `left` is published.
   */
  readonly publish = (name: string, status: MemberStatus): void => this.#named(name)?.exchange.publish(status);

  /**
   * Resolves when the entries are durable and in `logs`. A `detail` is shortened, and a long list of hashes is divided.
   * A restored archive gets its lost entries back from the others, also those of files that it no longer has.
   *
   * @throws {CampaignError} `CAMPAIGN_INVALID` if an entry or the log exceeds `REPORT_LIMITS`
   */
  readonly append = async (name: string, run: number, entries: readonly LogEntry[]): Promise<void> => {
    const open = this.#named(name);
    if (open?.exchange.isLoaded === false) await open.loaded;
    if (open?.exchange.isLoaded !== true) throw new CampaignError("CAMPAIGN_UNKNOWN", { name });
    await open.exchange.own.append(run, entries);
  };

  /** Deletes the logs of the runs before this one, and does not fetch them again. */
  readonly keepFrom = (name: string, run: number): void => {
    const open = this.#named(name);
    open?.loaded.then(() => open.exchange.keepFrom(run)).catch(this.#parts.failed);
  };

  #named(name: string): Open | undefined {
    return [...this.#open.values()].find(({ exchange, leaving }) => exchange.held.name === name && !leaving);
  }

  readonly #update = (): void => {
    if (this.#unsubscribe === undefined) return;
    const all = new Map(this.#parts.definitions.all().map((held) => [storageKey(held), held]));
    for (const [key, open] of this.#open) if (!all.has(key)) this.#leave(key, open);
    for (const [key, held] of all) {
      const open = this.#open.get(key) ?? this.#begin(key, held);
      open.leaving?.cancel();
      open.leaving = undefined;
      open.exchange.update(held);
      this.#follow(open);
    }
  };

  #begin(key: string, held: HeldCampaign): Open {
    const exchange = new CampaignExchange(held, {
      ...this.#parts,
      store: new ReportStore(this.#parts.edits, key),
      revise: this.server.revise,
      changed: this.#notify,
    });
    const load = async (): Promise<void> => {
      try {
        await exchange.load();
        this.#follow(open);
      } catch (error) {
        this.#close(key, open);
        background.after(RELOAD_MS, this.#update, { ref: false });
        throw error;
      }
    };
    const open: Open = { exchange, loaded: this.#inTurn(load) };
    this.#open.set(key, open);
    return open;
  }

  #follow({ exchange, leaving }: Open): void {
    if (!this.#isFollowing || !exchange.isLoaded || leaving !== undefined) return;
    const { members, ended } = exchange.held;
    exchange.follow(ended === undefined || ended === "unsupported" ? members : []);
  }

  #leave(key: string, open: Open): void {
    if (open.leaving !== undefined) return;
    const end = (): void => {
      this.#close(key, open);
      void this.#inTurn(() => this.#deleteUnused());
    };
    open.leaving = background.after(LINGER_MS, end, { ref: false });
    open.exchange.leave();
  }

  #close(key: string, open: Open): void {
    open.leaving?.cancel();
    if (this.#open.get(key) === open) this.#open.delete(key);
    this.server.revise();
    void this.#inTurn(() => open.exchange.stop());
  }

  async #deleteUnused(): Promise<void> {
    const { edits, stored } = this.#parts;
    for (const key of await storedReportKeys(edits)) {
      const [owner = "", campaign = "", id] = key.split("/");
      const definition = stored.get({ owner, campaign })?.definition;
      const isDeleted = definition?.deleted === true && isOwn({ owner, campaign });
      const isKept = definition ? definition.id === id && !isDeleted : stored.wasStored({ owner, campaign });
      if (!isKept && !this.#open.has(key)) await new ReportStore(edits, key).deleteAll();
    }
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    this.#storage = this.#storage.then(work).catch(this.#parts.failed);
    return this.#storage;
  }

  /** Listeners are called later, so that they can publish, and never see a change half made. */
  readonly #notify = (name: string): void => {
    if (this.#changed.size === 0) setImmediate(this.#callListeners);
    this.#changed.add(name);
  };

  readonly #callListeners = (): void => {
    const names = [...this.#changed];
    this.#changed.clear();
    for (const name of names) {
      for (const listener of this.#listeners) {
        try {
          listener(name);
        } catch (error) {
          this.#parts.failed(error);
        }
      }
    }
  };
}
