/** Records damage and repairs in the audit log, and by collection for signed reports. Only the primary runs it. */
import { randomBytes } from "node:crypto";
import Type, { type Static } from "typebox";
import { DAY_MS } from "../../contract/time-units.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { Scheduler } from "../../platform/scheduling/scheduler.ts";
import type { HoldingQueries } from "../archive.ts";
import { changeEdit } from "../edits/audit-log.ts";
import type { EditService, NewEdit } from "../edits/edits.ts";
import { collectionOf } from "../history/listed-names.ts";
import type { DamageList } from "./damaged-files.ts";

const IncidentSchema = Type.Object({
  /** RFC 3339. */
  at: Type.String(),
  event: Type.Union([Type.Literal("missing"), Type.Literal("damaged"), Type.Literal("repaired")]),
  hash: Type.String(),
  filename: Type.Optional(Type.String()),
  /** Further files with the same event, which have no entries of their own. */
  others: Type.Integer(),
});
export type Incident = Static<typeof IncidentSchema>;
const isIncident = lazyValidator(IncidentSchema);

type Noted = Pick<Incident, "at" | "event" | "hash">;

interface Parts {
  readonly damaged: Pick<DamageList, "onChange" | "find">;
  readonly holdings: Pick<HoldingQueries, "filesOf">;
  readonly edits: Pick<EditService, "write" | "list">;
  readonly failed: (error: unknown) => void;
}

const KIND = "file-incident";
const PAGE = 1_000;
/** Further events are counted, so that a lost volume or an unsteady source does not fill the journal. */
const NAMED_PER_DAY = 1_000;
/** Between counts, and between attempts. */
const PAUSE_MS = 60_000;

export class IncidentLog implements Component {
  readonly name = "incident log";
  readonly #parts: Parts;
  readonly #waiting: Noted[] = [];
  readonly #scheduler = new Scheduler({
    schedule: {},
    run: () => this.#store(),
    onError: (error) => {
      this.#parts.failed(error);
      return PAUSE_MS;
    },
  });
  #named = { day: 0, count: 0 };

  /** Events wait for the start, because the journal may still be recovered from a read replica. */
  constructor(parts: Parts) {
    this.#parts = parts;
    parts.damaged.onChange((hash) => {
      const event = parts.damaged.find(hash)?.fault ?? "repaired";
      if (this.#waiting.push({ at: new Date().toISOString(), event, hash }) === 1) this.#plan();
    });
  }

  async start(): Promise<void> {
    this.#scheduler.start();
  }

  async stop(): Promise<void> {
    await this.#scheduler.stop();
    await this.#store().catch(this.#parts.failed);
  }

  /** Newest first. */
  async *of(collection: string, signal: AbortSignal): AsyncGenerator<Incident, void> {
    const query = { kind: KIND, prefix: `${collection}/`, limit: PAGE, descending: true };
    for (let after: string | undefined; ;) {
      const page = await this.#parts.edits.list({ ...query, after }, signal);
      yield* page.flatMap(({ value }) => (isIncident(value) ? value : []));
      if (page.length < PAGE) return;
      after = page.at(-1)?.key;
    }
  }

  #plan(): void {
    if (this.#named.count < NAMED_PER_DAY) this.#scheduler.runNow();
    else this.#scheduler.runBy(Date.now() + PAUSE_MS);
  }

  async #store(): Promise<undefined> {
    const noted = [...this.#waiting];
    const day = Math.floor(Date.now() / DAY_MS);
    let count = day === this.#named.day ? this.#named.count : 0;
    const entries = new Map<string, { readonly collection: string; readonly incident: Incident }>();
    for await (const { collection, ...found } of this.#inCollections(noted)) {
      count += 1;
      const key = count <= NAMED_PER_DAY ? String(count) : `${collection} ${found.event}`;
      const first = entries.get(key)?.incident;
      entries.set(key, {
        collection,
        incident: first ? { ...first, others: first.others + 1 } : { ...found, others: 0 },
      });
    }
    const edits = [...entries.values()].flatMap(({ collection, incident }) => editsOf(collection, incident));
    if (edits.length > 0) await this.#parts.edits.write(...edits);
    this.#named = { day, count };
    this.#waiting.splice(0, noted.length);
    if (this.#waiting.length > 0) this.#plan();
  }

  /** A file also leaves the list of damaged ones when it is erased. That is no repair, and no collection has it then. */
  async *#inCollections(noted: readonly Noted[]) {
    for (let at = 0; at < noted.length; at += PAGE) {
      const page = noted.slice(at, at + PAGE);
      const hashes = [...new Set(page.map(({ hash }) => hash))];
      const held = await this.#parts.holdings.filesOf(hashes, AbortSignal.timeout(PAUSE_MS));
      const byHash = Map.groupBy(held, ({ hash }) => hash);
      for (const one of page) {
        for (const { collection, filename } of byHash.get(one.hash) ?? [])
          yield { ...one, collection: collectionOf(collection), ...(filename && { filename }) };
      }
    }
  }
}

function editsOf(collection: string, incident: Incident): readonly NewEdit[] {
  const { at, event, hash, filename, others } = incident;
  const subject = `${filename === undefined ? hash : `${filename} (${hash})`}${others > 0 ? ` + ${others}` : ""}`;
  const key = `${collection}/${at} ${randomBytes(8).toString("hex")}`;
  return [
    changeEdit({ at, author: "", action: `file-${event}`, collection, subject }),
    { kind: KIND, key, value: incident, collection, author: "" },
  ];
}
