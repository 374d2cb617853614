/** The base URLs that this node advertises to peers. */
import { hostname } from "node:os";
import type { FederationDocument } from "../../contract/documents/documents.ts";
import { FEDERATION_PATH } from "../../contract/identity/federation-url.ts";
import type { FederationOptions } from "./federation-options.ts";
import { formatHostPort, parseHostPort } from "./host-port.ts";

export interface AddressSources {
  readonly options: Pick<FederationOptions, "advertise" | "advertiseMtls">;
  readonly document: () => Pick<FederationDocument, "advertised" | "advertisedMtls"> | undefined;
  /** `host:port` of a listener; undefined while there is none. */
  readonly boundTo: (listener: "federation" | "mtls") => string | undefined;
}

export function advertisedAddresses({ options, document, boundTo }: AddressSources) {
  const endpoint = () => options.advertise ?? document()?.advertised ?? listenUrl(boundTo("federation"));
  const mtlsEndpoint = () => {
    const bound = boundTo("mtls");
    if (bound === undefined) return undefined;
    return options.advertiseMtls ?? document()?.advertisedMtls ?? onHostOf(endpoint(), bound);
  };
  return { endpoint, mtlsEndpoint };
}

/** The listen address, with the host name in place of a wildcard address. */
function listenUrl(bound = ""): string {
  const { host, port } = parseHostPort(bound, "listen.federation");
  const isEverywhere = host === "0.0.0.0" || host === "::";
  return `https://${formatHostPort({ host: isEverywhere ? hostname() : host, port })}${FEDERATION_PATH}`;
}

/** The host of `endpoint` with the port of another listener. */
function onHostOf(endpoint: string, bound: string): string {
  const url = new URL(FEDERATION_PATH, endpoint);
  url.port = String(parseHostPort(bound, "listen.mtls").port);
  return url.href;
}
