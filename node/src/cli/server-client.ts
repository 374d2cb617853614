/** Creates the client for `--server`: finds the token, and decides which certificates are trusted. */
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { type IncomingMessage, type ProxyEnv, request as requestHttp } from "node:http";
import { Agent, request as requestHttps } from "node:https";
import { text } from "node:stream/consumers";
import { type ConnectionOptions, checkServerIdentity } from "node:tls";
import { type Client, createClient } from "../client/client.ts";
import type { Fetch } from "../client/connection.ts";
import { parseBoolean } from "../contract/boolean-input.ts";
import { messageOf } from "../contract/coded-error.ts";
import type { Operations } from "../features/operations.ts";
import { commandVariables, outgoingVariables } from "../platform/config/env.ts";
import { badUsage } from "../platform/config/errors.ts";
import { trustedAuthorities } from "../platform/outgoing/authorities.ts";
import { readInputText } from "./input-file.ts";

export interface Server {
  readonly url: string;
  readonly tokenFile: string | undefined;
  readonly caFile: string | undefined;
  readonly allowHttp?: boolean;
  /** It reaches the archive in another way, and `url` is only for links. */
  readonly client?: Client<Operations> | undefined;
}

const CONNECT_MS = 30_000;
/** The archive limits the time of each operation, some to days. TCP probes notice if it has gone meanwhile. */
const PROBE_AFTER_MS = 30_000;
const UNTRUSTED = /SELF_SIGNED|UNABLE_TO_(?:VERIFY|GET_ISSUER)/;

/** @throws {StartError} `BAD_USAGE` @throws {ArchiveError} `bad-options` */
export async function clientFor({ url, tokenFile, caFile, allowHttp, client }: Server): Promise<Client<Operations>> {
  if (client !== undefined) return client;
  return createClient({
    server: url,
    token: (await tokenOf(tokenFile)).trim(),
    allowHttp: allowHttp === true || parseBoolean(commandVariables().allowHttp ?? ""),
    fetch: fetchWith(new Agent({ keepAlive: true, proxyEnv: proxyVariables(), ...(await trustIn(caFile)) })),
  });
}

/** A proxy would take a loopback address for its own. */
function proxyVariables(): ProxyEnv {
  const { httpsProxy, noProxy } = outgoingVariables();
  return { HTTPS_PROXY: httpsProxy, NO_PROXY: noProxy === "*" ? noProxy : `${noProxy},localhost,127.0.0.1,[::1]` };
}

async function tokenOf(option: string | undefined): Promise<string> {
  const { token, tokenFile } = commandVariables();
  if (option === undefined && token !== undefined) return token;
  const file = option ?? tokenFile;
  if (file === undefined) throw badUsage("a server needs a token: set ARCHIVE_TOKEN, or give --token-file FILE");
  // The name is not quoted, because it may be the token itself.
  return readInputText(file).catch(() => Promise.reject(badUsage("the token file cannot be read")));
}

/** An archive's own certificate identifies it under any name, such as that of a forwarded port. */
async function trustIn(caFile: string | undefined): Promise<ConnectionOptions> {
  try {
    if (caFile === undefined) return await trustedAuthorities();
    const ca = await readInputText(caFile);
    const { raw } = new X509Certificate(ca);
    return {
      ca,
      allowPartialTrustChain: true,
      checkServerIdentity: (host, presented) =>
        presented.raw.equals(raw) ? undefined : checkServerIdentity(host, presented),
    };
  } catch (error) {
    throw badUsage(caFile === undefined ? messageOf(error) : `${caFile} cannot be read as a certificate in PEM format`);
  }
}

/** The standard `fetch` takes no CA, and gives up on a response after five minutes. */
export function fetchWith(agent: Agent): Fetch {
  return async (url, { method, headers, body, signal }) => {
    const isSecure = url.startsWith("https:");
    const options = { method, headers, signal: signal ?? undefined };
    const request = isSecure ? requestHttps(url, { ...options, agent }) : requestHttp(url, options);
    const connecting = setTimeout(() => request.destroy(new Error("no connection in time")), CONNECT_MS).unref();
    // Emitted when the request has been handed to an established connection.
    request.on("finish", () => request.socket?.setKeepAlive(true, PROBE_AFTER_MS));
    request.on("socket", (socket) => {
      if (request.reusedSocket) clearTimeout(connecting);
      else socket.once(isSecure ? "secureConnect" : "connect", () => clearTimeout(connecting));
    });
    request.on("error", () => undefined).end(body);
    const [response] = (await once(request, "response").catch(withAdvice)) as [IncomingMessage];
    const get = (name: string) => response.headers[name]?.toString() ?? null;
    return { status: response.statusCode ?? 0, headers: { get }, text: () => text(response) };
  };
}

function withAdvice(error: NodeJS.ErrnoException): never {
  if (!UNTRUSTED.test(error.code ?? "")) throw error;
  throw new Error("its certificate is not trusted; give --ca-file with the archive's keys/tls.crt", { cause: error });
}
