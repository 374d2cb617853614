/** The one HTTPS server of the closed network. It forwards by host name to plain HTTP ports: sites and archives. */
import { once } from "node:events";
import { Agent, type IncomingMessage, request, type ServerResponse } from "node:http";
import { createServer } from "node:https";
import { connect } from "node:net";
import { type Duplex, pipeline } from "node:stream";
import { testAuthority } from "../../testkit/servers/certificate-authority.ts";

export interface Gateway extends AsyncDisposable {
  /** In PEM. */
  readonly ca: string;
  /** @param ports - by host name, or by `*.DOMAIN` */
  readonly route: (ports: ReadonlyMap<string, number>) => Disposable;
  /** Returns and forgets the URLs that were requested from hosts without a route. */
  readonly takeUnrouted: () => readonly string[];
}

const HTTPS_PORT = 443;
const maxHeaderSize = 256 * 1024;

/** @param hosts - names for which the certificate is valid */
export async function startGateway(hosts: readonly string[]): Promise<Gateway> {
  const authority = await testAuthority("fidelity bench");
  const pair = await authority.issue({ commonName: "gateway", usage: "serverAuth", dnsNames: hosts });
  const routes = new Map<string, number>();
  const unrouted: string[] = [];
  const portFor = ({ headers: { host = "" }, url }: IncomingMessage) => {
    const port = routes.get(host) ?? routes.get(host.replace(/^[^.]+/, "*"));
    if (port === undefined) unrouted.push(`https://${host}${url}`);
    return port;
  };
  const server = createServer({ ...pair, maxHeaderSize }, (incoming, response) => {
    const port = portFor(incoming);
    if (port === undefined) response.destroy();
    else forward(incoming, response, port);
  });
  server.on("upgrade", (incoming, socket) => {
    const port = portFor(incoming);
    if (port === undefined) socket.destroy();
    else forwardWebSocket(incoming, socket, port);
  });
  // Closing an idle connection races with the client's next request.
  server.keepAliveTimeout = 0;
  await once(server.listen(HTTPS_PORT, "0.0.0.0"), "listening");
  return {
    ca: authority.ca,
    route: (ports) => {
      for (const [host, port] of ports) routes.set(host, port);
      return {
        [Symbol.dispose]: () => {
          for (const host of ports.keys()) routes.delete(host);
        },
      };
    },
    takeUnrouted: () => unrouted.splice(0),
    [Symbol.asyncDispose]: async () => {
      server.close();
      server.closeAllConnections();
      await once(server, "close");
    },
  };
}

/** No reuse, for the same reason. */
const agent = new Agent({ keepAlive: false });

function forward(incoming: IncomingMessage, response: ServerResponse, port: number): void {
  const headers = { ...incoming.headers, connection: "close", "x-forwarded-proto": "https" };
  const { method, url: path } = incoming;
  const outgoing = request({ host: "127.0.0.1", port, method, path, headers, agent, maxHeaderSize }, (answer) => {
    const { connection: _connection, "keep-alive": _keepAlive, ...passed } = answer.headers;
    response.writeHead(answer.statusCode ?? 502, passed);
    pipeline(answer, response, () => undefined);
  });
  outgoing.on("error", () => response.destroy());
  response.on("close", () => outgoing.destroy());
  incoming.pipe(outgoing);
}

function forwardWebSocket({ method, url, headers }: IncomingMessage, socket: Duplex, port: number): void {
  const lines = Object.entries({ ...headers, "x-forwarded-proto": "https" }).map(
    ([name, value]) => `${name}: ${String(value)}`,
  );
  const outgoing = connect(port, "127.0.0.1");
  outgoing.write([`${method} ${url} HTTP/1.1`, ...lines, "", ""].join("\r\n"));
  pipeline(socket, outgoing, socket, () => undefined);
}
