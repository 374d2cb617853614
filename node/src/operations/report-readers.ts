/** Reports that a command reads part by part, because the response to a command cannot be streamed. */
import { randomUUID } from "node:crypto";
import { OperationError } from "./errors.ts";

/** A command that is killed does not close its report, so the one that was read longest ago makes room. */
const MAX_OPEN = 16;

export class ReportReaders {
  readonly #open = new Map<string, AsyncIterator<string, void>>();

  /** @param parts - holds no resources between two parts @returns the id for `read` */
  open(parts: AsyncIterator<string, void>): string {
    const id = randomUUID();
    this.#open.set(id, parts);
    const [oldest] = this.#open.keys();
    if (this.#open.size > MAX_OPEN && oldest !== undefined) this.#open.delete(oldest);
    return id;
  }

  /** @returns `null` after the last part @throws {OperationError} `REFUSED` */
  async read(id: string): Promise<string | null> {
    const parts = this.#open.get(id);
    if (parts === undefined)
      throw new OperationError("REFUSED", { message: "the report was interrupted; export it again" });
    this.#open.delete(id);
    const next = await parts.next();
    if (next.done === true) return null;
    this.#open.set(id, parts);
    return next.value;
  }
}
