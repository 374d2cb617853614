/** A typed client for the operations and uploads of an archive. */

import { OPERATIONS_PATH, PREVIEW_SUFFIX } from "../contract/operation-calls.ts";
import { badOptions, badResponse, type ClientOptions, connect } from "./connection.ts";
import type { Effects, RemovedCopies } from "./effects.ts";
import { type UploadOptions, type UploadResult, type UploadSource, upload } from "./upload.ts";

/** The input and the result of each operation, by its name. */
export type OperationTypes = Readonly<Record<string, { readonly input: unknown; readonly result: unknown }>>;

export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
  /** The operation runs only if its resource still has this `ETag`. */
  readonly ifMatch?: string | undefined;
  /** Receives the `ETag` of the resource after the operation, if it has one. */
  readonly onEtag?: ((etag: string) => void) | undefined;
  /** Receives the promised and the last copies that the operation has removed, if there were any. */
  readonly onRemovedCopies?: ((copies: RemovedCopies) => void) | undefined;
  /**
   * Receives the read replicas that did not confirm a restriction within five seconds, if there were any. The change applies at
   * the primary, but they may still serve what it hides, and a failover can lose it.
   */
  readonly onLackingReplicas?: ((replicas: readonly string[]) => void) | undefined;
}

export interface Client<Operations extends OperationTypes> {
  /** @throws {ArchiveError} */
  readonly call: <Name extends keyof Operations & string>(
    name: Name,
    input: Operations[Name]["input"],
    options?: CallOptions,
  ) => Promise<Operations[Name]["result"]>;
  /** What the operation would take away. It changes nothing. @throws {ArchiveError} also if it has no preview */
  readonly preview: <Name extends keyof Operations & string>(
    name: Name,
    input: Operations[Name]["input"],
    options?: CallOptions,
  ) => Promise<Effects>;
  /** Stores a WARC, ARC or WACZ file, and resumes after a broken connection. @throws {ArchiveError} */
  readonly upload: (collection: string, file: UploadSource, options?: UploadOptions) => Promise<UploadResult>;
}

/** @throws {ArchiveError} `bad-options` */
export function createClient<Operations extends OperationTypes>(options: ClientOptions): Client<Operations> {
  const send = connect(options);
  const call = async (name: string, input: unknown, callOptions: CallOptions = {}) => {
    const { signal, ifMatch, onEtag, onRemovedCopies, onLackingReplicas } = withoutDryRun(callOptions);
    const { headers, body } = await send(`${OPERATIONS_PATH}/${encodeURIComponent(name)}`, {
      method: "POST",
      headers: { "content-type": "application/json", ...(ifMatch !== undefined && { "if-match": ifMatch }) },
      body: new TextEncoder().encode(JSON.stringify(input)),
      signal: signal ?? null,
    });
    if (!("result" in body)) throw badResponse();
    const etag = headers.get("etag");
    if (etag !== null) onEtag?.(etag);
    if (body["removedCopies"] !== undefined) onRemovedCopies?.(body["removedCopies"] as RemovedCopies);
    if (body["lackingReplicas"] !== undefined) onLackingReplicas?.(body["lackingReplicas"] as string[]);
    return body["result"];
  };
  return {
    call,
    preview: (name, input, callOptions) => call(`${name}${PREVIEW_SUFFIX}`, input, callOptions) as Promise<Effects>,
    upload: async (collection, file, uploadOptions = {}) =>
      upload(send, collection, file, withoutDryRun(uploadOptions)),
  };
}

/** Types do not stop JavaScript from passing it, and the change would be made. */
function withoutDryRun<Options extends object>(options: Options): Options {
  if ("dryRun" in options && options.dryRun) throw badOptions("there is no option dryRun; use preview");
  return options;
}
