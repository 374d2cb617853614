/** nginx as a load balancer with a certificate of its own, in front of the web port of a node. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { freePort } from "../free-port.ts";
import { tempDir } from "../temp-dir.ts";
import { runsWithoutError } from "../volumes/no-hard-links.ts";
import { waitUntil } from "../wait-until.ts";
import { testAuthority } from "./certificate-authority.ts";

const START = { deadlineMs: 30_000 };
/** Debian installs it outside the `PATH` of ordinary users. */
const ENV = { ...process.env, PATH: `${process.env["PATH"]}:/usr/sbin` };

export interface NginxOptions {
  /** `http://host:port` of the node's web port. */
  readonly upstream: string;
  /** Default: 127.0.0.1. */
  readonly host?: string;
  /** Default: a free one. */
  readonly port?: number;
  /** Such as `/wayback`. */
  readonly prefix?: string;
  /** False: the settings for WebSockets are missing. */
  readonly passesWebSockets?: boolean;
  /** Further directives of the server, such as `proxy_read_timeout 30s;`. */
  readonly directives?: string;
  /** The same for the `http` block. */
  readonly httpDirectives?: string;
  /** Precedes the command, such as `nsenter` with its options. It must `exec` the command. */
  readonly launcher?: readonly string[];
}

export interface Nginx extends AsyncDisposable {
  /** The web address, with its prefix. */
  readonly url: string;
  readonly port: number;
  /** Of its certificate, in PEM. */
  readonly ca: string;
  /** One line for each finished request: status and path. */
  readonly accessLog: () => Promise<string>;
}

export const hasNginx = () => runsWithoutError(() => execFileSync("nginx", ["-v"], { stdio: "ignore", env: ENV }));

export async function nginx(options: NginxOptions): Promise<Nginx> {
  const { host = "127.0.0.1", port = await freePort(), prefix = "", launcher = [] } = options;
  const folder = await tempDir("nginx");
  const at = (name: string) => join(folder.path, name);
  const authority = await testAuthority("load-balancer-ca");
  const { cert, key } = await authority.issue({ commonName: "localhost", usage: "serverAuth" });
  await writeFile(at("tls.pem"), `${cert}\n${key}`);
  await writeFile(at("nginx.conf"), configuration({ ...options, host, port }, at));
  const [program, ...args] = [...launcher, "nginx", "-p", folder.path, "-e", "stderr", "-c", at("nginx.conf")];
  const child = spawn(program, args, { stdio: ["ignore", "ignore", "pipe"], env: ENV });
  const ended = once(child, "close");
  let said = "";
  child.stderr.on("data", (chunk: Buffer) => {
    said += chunk.toString();
  });
  // It writes this file once it listens, which a test cannot try in another network namespace.
  await waitUntil("nginx", () => readFile(at("nginx.pid"), "utf8"), START).catch((cause: unknown) => {
    child.kill("SIGKILL");
    throw new Error(`nginx did not start: ${said}`, { cause });
  });
  return {
    url: `https://${host}:${port}${prefix}`,
    port,
    ca: authority.ca,
    accessLog: () => readFile(at("access.log"), "utf8"),
    [Symbol.asyncDispose]: async () => {
      child.kill("SIGTERM");
      await ended;
      await folder.remove();
    },
  };
}

/** The locations are those of docs/reference/peer-routes.md. */
function configuration(options: NginxOptions, at: (name: string) => string): string {
  const { upstream, host, port, prefix = "", passesWebSockets = true, directives = "" } = options;
  const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(
    (name) => `${name}_temp_path ${at(name)};`,
  );
  const upgrade = `proxy_http_version 1.1;
      proxy_set_header Upgrade $http_upgrade;
      proxy_set_header Connection upgrade;
      proxy_buffer_size 64k;
      proxy_buffers 4 64k;`;
  const common = `proxy_pass ${upstream};
      proxy_set_header Host $http_host;
      proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;`;
  return `daemon off;
master_process off;
pid ${at("nginx.pid")};
events {}
http {
  ${temporary.join("\n  ")}
  log_format short '$status $uri';
  access_log ${at("access.log")} short;
  client_max_body_size 0;
  ${options.httpDirectives ?? ""}
  server {
    listen ${host}:${port} ssl;
    ssl_certificate ${at("tls.pem")};
    ssl_certificate_key ${at("tls.pem")};
    ${directives}
    location ${prefix}/ {
      ${common}
      proxy_set_header X-Forwarded-Proto https;
    }
    location = ${prefix}/api/v1/federation/tunnel {
      ${common}
      ${passesWebSockets ? upgrade : ""}
    }
  }
}
`;
}
