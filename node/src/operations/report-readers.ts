/** Reports that a command reads part by part, because the response to a command cannot be streamed. */
import { randomUUID } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { type Caller, identityOf } from "../archive/caller.ts";
import { OperationError } from "./errors.ts";

const MAX_OPEN = 32;

interface Report {
  readonly caller: Caller;
  readonly parts: AsyncIterator<string, void>;
  /** Gets the caller before each part. Its address may have changed, and with it the access to reading rooms. */
  readonly onRead: ((caller: Caller) => void) | undefined;
}

/** Behind several proxies or a pool of addresses, each request of one command can come from another address. */
const withoutAddress = (caller: Caller) => ({ ...caller, address: undefined });

export class ReportReaders {
  /** The one that was read longest ago comes first. */
  readonly #open = new Map<string, Report>();

  /** @param parts - holds no resources between two parts @returns the id for `read` */
  open(caller: Caller, parts: Report["parts"], onRead?: Report["onRead"]): string {
    const id = randomUUID();
    this.#keep(id, { caller, parts, onRead });
    return id;
  }

  /**
   * Only for the caller who opened it, and while its roles stay the same.
   *
   * @returns `null` after the last part @throws {OperationError} `REFUSED`
   */
  async read(caller: Caller, id: string): Promise<string | null> {
    const report = this.#open.get(id);
    if (report === undefined || !isDeepStrictEqual(withoutAddress(report.caller), withoutAddress(caller)))
      throw new OperationError("REFUSED", { message: "the report was interrupted; export it again" });
    this.#open.delete(id);
    report.onRead?.(caller);
    const next = await report.parts.next();
    if (next.done === true) return null;
    this.#keep(id, report);
    return next.value;
  }

  /** A command that is killed does not close its report, so the user with the most open ones makes room. */
  #keep(id: string, report: Report): void {
    this.#open.set(id, report);
    if (this.#open.size <= MAX_OPEN) return;
    const byUser = Map.groupBy(this.#open, ([, { caller }]) => identityOf(caller));
    const [oldest] = [...byUser.values()].reduce((most, one) => (one.length > most.length ? one : most));
    if (oldest !== undefined) this.#open.delete(oldest[0]);
  }
}
