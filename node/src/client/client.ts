/** A typed client for the operations and uploads of an archive. */
import { OPERATIONS_PATH } from "../contract/operation-calls.ts";
import { badResponse, type ClientOptions, connect } from "./connection.ts";
import { type UploadOptions, type UploadResult, type UploadSource, upload } from "./upload.ts";

/** The input and the result of each operation, by its name. */
export type OperationTypes = Readonly<Record<string, { readonly input: unknown; readonly result: unknown }>>;

export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
  /** The operation runs only if its resource still has this `ETag`. */
  readonly ifMatch?: string | undefined;
  /** Receives the `ETag` of the resource after the operation, if it has one. */
  readonly onEtag?: ((etag: string) => void) | undefined;
}

export interface Client<Operations extends OperationTypes> {
  /** @throws {ArchiveError} */
  readonly call: <Name extends keyof Operations & string>(
    name: Name,
    input: Operations[Name]["input"],
    options?: CallOptions,
  ) => Promise<Operations[Name]["result"]>;
  /** Stores a WARC, ARC or WACZ file, and resumes after a broken connection. @throws {ArchiveError} */
  readonly upload: (collection: string, file: UploadSource, options?: UploadOptions) => Promise<UploadResult>;
}

/** @throws {ArchiveError} `bad-options` */
export function createClient<Operations extends OperationTypes>(options: ClientOptions): Client<Operations> {
  const send = connect(options);
  return {
    async call(name, input, { signal = null, ifMatch, onEtag } = {}) {
      const { headers, body } = await send(`${OPERATIONS_PATH}/${encodeURIComponent(name)}`, {
        method: "POST",
        headers: { "content-type": "application/json", ...(ifMatch !== undefined && { "if-match": ifMatch }) },
        body: new TextEncoder().encode(JSON.stringify(input)),
        signal,
      });
      if (!("result" in body)) throw badResponse();
      const etag = headers.get("etag");
      if (etag !== null) onEtag?.(etag);
      return body["result"];
    },
    upload: (collection, file, uploadOptions = {}) => upload(send, collection, file, uploadOptions),
  };
}
