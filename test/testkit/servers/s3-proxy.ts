/** A proxy for a real S3 service that records requests, and delays or rejects those that a test selects. */
import { once } from "node:events";
import { createServer, type ServerResponse, request as send } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";

export interface S3Proxy extends AsyncDisposable {
  readonly endpoint: string;
  /** Method and URL of each request so far. */
  readonly requests: readonly string[];
  /** Those that got no response because of `fault`. */
  readonly held: readonly string[];
  /**
   * `hang`: no response at all. `mute`: the same, but the service has carried it out. `late`: the same, but the service carries
   * it out at `deliver`, even if its sender is gone. `reject`: 503 `SlowDown`. `deny`: 403, as Google and Azure refuse the
   * deletion of a locked object.
   */
  fault: (request: string) => "hang" | "mute" | "late" | "reject" | "deny" | undefined;
  deliver(): Promise<void>;
  /** Ends the faults, and cuts the held requests so that their senders retry. */
  release(): void;
}

const UNREAD: ReadonlySet<string | undefined> = new Set(["hang", "reject", "deny"]);

function refuse(response: ServerResponse, fault: "reject" | "deny"): void {
  const [status, code, message] =
    fault === "reject"
      ? [503, "SlowDown", "Please reduce your request rate."]
      : [403, "RetentionPolicyNotMet", "The object is retained."];
  response
    .writeHead(status, { "content-type": "application/xml" })
    .end(`<Error><Code>${code}</Code><Message>${message}</Message></Error>`);
}

export async function s3Proxy(service: string): Promise<S3Proxy> {
  const requests: string[] = [];
  const held: string[] = [];
  const hanging = new Set<ServerResponse>();
  const late: (() => Promise<unknown>)[] = [];
  const { hostname, port } = new URL(service);
  const server = createServer((request, response) => {
    const { method, url: path, headers } = request;
    const line = `${method} ${decodeURIComponent(path ?? "")}`;
    requests.push(line);
    const fault = proxy.fault(line);
    const hold = (): void => {
      held.push(line);
      hanging.add(response);
    };
    if (UNREAD.has(fault)) request.resume();
    if (fault === "hang") hold();
    else if (fault === "late") {
      const keep = (body: Buffer): void => {
        const pass = () => send({ hostname, port, method, path, headers }, (answer) => answer.resume()).end(body);
        late.push(() => once(pass(), "response"));
        hold();
      };
      buffer(request).then(keep, () => response.destroy());
    } else if (fault === "reject" || fault === "deny") refuse(response, fault);
    else {
      const passed = send({ hostname, port, method, path, headers }, (answer) => {
        if (fault === "mute") answer.resume().on("end", hold);
        else answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
      });
      request.pipe(passed.on("error", () => response.destroy()));
    }
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const proxy: S3Proxy = {
    endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    held,
    fault: () => undefined,
    deliver: async () => {
      for (const pass of late.splice(0)) await pass();
    },
    release: () => {
      proxy.fault = () => undefined;
      held.length = 0;
      for (const response of hanging) response.destroy();
    },
    [Symbol.asyncDispose]: async () => {
      server.close();
      server.closeAllConnections();
      await once(server, "close");
    },
  };
  return proxy;
}
