/** Creates the client for `--server`: finds the token, and decides which certificates are trusted. */
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { type IncomingMessage, type ProxyEnv, request as requestHttp } from "node:http";
import { Agent, request as requestHttps } from "node:https";
import { isIP } from "node:net";
import { text } from "node:stream/consumers";
import { type ConnectionOptions, checkServerIdentity, setDefaultCACertificates, TLSSocket } from "node:tls";
import { type Client, createClient } from "../client/client.ts";
import type { Fetch } from "../client/connection.ts";
import { messageOf } from "../contract/coded-error.ts";
import { decodeLeniently } from "../contract/input/saved-text.ts";
import type { Operations } from "../features/operations.ts";
import { parseBoolean } from "../platform/config/boolean-input.ts";
import { commandVariables, outgoingVariables } from "../platform/config/env.ts";
import { badUsage } from "../platform/config/errors.ts";
import { defaultAuthorities, trustedAuthorities } from "../platform/outgoing/authorities.ts";
import { isLocal, parseNoProxy } from "../platform/outgoing/no-proxy.ts";
import { readProxyCredentials } from "../platform/outgoing/outgoing-settings.ts";
import { parseProxyUrl } from "../platform/outgoing/proxy-address.ts";
import { withUserAgent } from "../platform/outgoing/user-agent.ts";
import { readInput, readInputText } from "./input-file.ts";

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
    fetch: fetchWith(new Agent({ keepAlive: true, proxyEnv: await proxyFor(url), ...(await trustIn(caFile)) })),
  });
}

/** Reads the variables as the node does. Node's own parser ignores a URL without a scheme, and quotes passwords in errors. */
async function proxyFor(server: string): Promise<ProxyEnv> {
  const { httpsProxy, noProxy, proxyCredentials } = outgoingVariables();
  const url = URL.parse(server);
  if (httpsProxy === "" || url?.protocol !== "https:") return {};
  const host = url.hostname.replace(/^\[|\]$/g, "");
  const destination = { host, port: Number(url.port || 443), addresses: isIP(host) === 0 ? [] : [host] };
  if (isLocal(destination) || parseNoProxy(noProxy)(destination)) return {};
  const proxy = parseProxyUrl(httpsProxy);
  if (proxy === undefined) throw badUsage("HTTPS_PROXY must be a URL such as http://HOST:PORT");
  // An agent's TLS options do not apply to its connection to the proxy.
  if (proxy.isTls) setDefaultCACertificates(defaultAuthorities());
  const unreadable = () =>
    Promise.reject(badUsage(`the files username and password in ${proxyCredentials} cannot be read`));
  const userInfo =
    proxyCredentials === "" ? proxy.userInfo : await readProxyCredentials(proxyCredentials).catch(unreadable);
  const [user = "", ...password] = userInfo?.split(":").map(encodeURIComponent) ?? [];
  return { HTTPS_PROXY: Object.assign(new URL(proxy.origin), { username: user, password: password.join(":") }).href };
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
    const ca = decodeLeniently(await readInput(caFile));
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
    const options = { method, headers: withUserAgent(headers), signal: signal ?? undefined };
    const request = isSecure ? requestHttps(url, { ...options, agent }) : requestHttp(url, options);
    const connecting = setTimeout(() => request.destroy(new Error("no connection in time")), CONNECT_MS).unref();
    // Emitted when the request has been handed to an established connection.
    request.on("finish", () => request.socket?.setKeepAlive(true, PROBE_AFTER_MS));
    request.on("socket", (socket) => {
      // A tunnel through a proxy is complete before the request gets it.
      if (request.reusedSocket || (socket instanceof TLSSocket && socket.authorized)) clearTimeout(connecting);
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
