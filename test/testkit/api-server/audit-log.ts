/** Reads the requests of users from an API server's audit log. */
import { open } from "node:fs/promises";

/** One completed request. */
export interface AuditedRequest {
  readonly verb: string;
  /** ISO 8601, with microseconds. */
  readonly requestReceivedTimestamp: string;
  readonly userAgent?: string;
  readonly user: { readonly username: string };
  readonly requestURI: string;
  readonly objectRef?: {
    readonly resource: string;
    readonly namespace?: string;
    readonly name?: string;
    readonly apiGroup?: string;
    readonly subresource?: string;
  };
  readonly responseStatus?: { readonly code?: number };
}

const CHUNK_BYTES = 2 ** 20;

/** Reads each line of the log once: other tests may use the same server. */
export class AuditLog {
  readonly #path: string;
  readonly #user: string;
  readonly #requests: AuditedRequest[] = [];
  #offset = 0;
  #rest = "";
  #reading: Promise<void> = Promise.resolve();

  constructor(path: string | undefined, user: string) {
    if (path === undefined) throw new Error("the API server keeps no audit log");
    this.#path = path;
    this.#user = user;
  }

  /** Requests of the user so far, in order. */
  async requests(): Promise<readonly AuditedRequest[]> {
    this.#reading = this.#reading.then(() => this.#readOn());
    await this.#reading;
    return [...this.#requests];
  }

  async #readOn(): Promise<void> {
    await using file = await open(this.#path, "r");
    const chunk = Buffer.alloc(CHUNK_BYTES);
    for (;;) {
      const { bytesRead } = await file.read(chunk, 0, CHUNK_BYTES, this.#offset);
      if (bytesRead === 0) return;
      this.#offset += bytesRead;
      // Names and paths are ASCII, so a chunk boundary cannot split a character that matters.
      const lines = (this.#rest + chunk.toString("latin1", 0, bytesRead)).split("\n");
      // Text after the last line break is still being written, for a request that has not completed.
      this.#rest = lines.pop() ?? "";
      for (const line of lines) this.#take(line);
    }
  }

  #take(line: string): void {
    if (!line.includes(this.#user)) return;
    const request = JSON.parse(line) as AuditedRequest;
    if (request.user.username === this.#user) this.#requests.push(request);
  }
}

/** A write is any request that changes the cluster, except Lease renewals. */
export function writesOf(requests: readonly AuditedRequest[]): readonly AuditedRequest[] {
  const reading = ["get", "list", "watch"];
  return requests.filter((one) => !reading.includes(one.verb) && one.objectRef?.resource !== "leases");
}

/** `apiGroup/resource verb` of every permission that the requests used. */
export function usedPermissions(requests: readonly AuditedRequest[]): ReadonlySet<string> {
  return new Set(
    requests.flatMap(({ objectRef, verb }) => {
      if (objectRef === undefined) return [];
      const { apiGroup = "", resource, subresource } = objectRef;
      return [`${apiGroup}/${resource}${subresource === undefined ? "" : `/${subresource}`} ${verb}`];
    }),
  );
}
