/**
 * Lets the Azure SDK use the node's own connections. Tokens are added here, so that no error of the SDK has them.
 * The SDK stays at 12.34: with this client, 12.35 cannot stream downloads, and takes any web page for an empty container.
 */
import { type HttpOperationResponse, type IHttpClient, RestError, type WebResource } from "@azure/storage-blob";
import { PeerError } from "../../../platform/outgoing/errors.ts";
import { readUpTo } from "../../../platform/outgoing/read-body.ts";
import { headersOf, type WebRequest } from "../../../platform/outgoing/web-client.ts";
import { bytesOf, isTransient, type ServiceConnections } from "../service-connections.ts";
import type { AzureLogin } from "./credentials.ts";

/** A list has up to 5,000 blobs, with names of up to 1,024 characters. */
const MAX_DOCUMENT_BYTES = 32 * 1024 ** 2;

export function httpClient(connections: ServiceConnections, login: AzureLogin): IHttpClient {
  return {
    sendRequest: async (request) => {
      try {
        return await send(connections, request, login);
      } catch (cause) {
        const error = withoutQuery(cause, request.url);
        if (!isTransient(error)) throw error;
        // Tells the SDK that the request may succeed when it is repeated.
        throw Object.assign(new RestError(error.message, { code: RestError.REQUEST_SEND_ERROR }), { cause: error });
      }
    },
  };
}

async function send(
  connections: ServiceConnections,
  request: WebResource,
  { kind, secret }: AzureLogin,
): Promise<HttpOperationResponse> {
  const { method, url, abortSignal } = request;
  const response = await connections.send(
    {
      method: method as WebRequest["method"],
      url: kind === "sas-token" ? `${url}${url.includes("?") ? "&" : "?"}${secret}` : url,
      headers: { ...request.headers.toJson(), ...(kind === "identity" ? { authorization: `Bearer ${secret}` } : {}) },
      body: bytesOf(request.body),
    },
    abortSignal,
  );
  const { status, body } = response;
  // The SDK exports no constructor of headers.
  const headers = request.headers.clone();
  for (const name of headers.headerNames()) headers.remove(name);
  for (const [name, value] of headersOf(response)) headers.set(name, value);
  if (request.streamResponseStatusCodes?.has(status) === true) {
    // The SDK removes its listener before it closes a download that was not read to the end.
    return { request, status, headers, readableStreamBody: body.on("error", () => undefined) };
  }
  return { request, status, headers, bodyAsText: String(await readUpTo(body, MAX_DOCUMENT_BYTES)) };
}

/** The query may have a SAS token. */
function withoutQuery(error: unknown, url: string): unknown {
  if (!(error instanceof PeerError) || error.code !== "UNREACHABLE") return error;
  const details = { ...error.details, endpoint: url.split("?", 1)[0] ?? "" };
  return new PeerError("UNREACHABLE", details, { cause: error.cause });
}
