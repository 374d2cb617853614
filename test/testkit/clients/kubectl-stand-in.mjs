/** A `kubectl` whose cluster is one node on this machine. `plugin-at-node.ts` writes its settings, and reads its calls. */
import { spawnSync } from "node:child_process";
import { appendFileSync, readFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";

const [folder, ...args] = process.argv.slice(2);
const { archive, token, webPort, program, dataDir, forbidden } = JSON.parse(readFileSync(join(folder, "cluster.json")));
const [verb, kind, name] = args;
const record = (facts) => appendFileSync(join(folder, "calls"), `${JSON.stringify({ args, ...facts })}\n`);

function fail(message) {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}

function get() {
  if (kind === "secret") return { data: { token: btoa(token) } };
  if (kind === "archivenodes") return { items: [archive] };
  if (name === archive.metadata.name) return archive;
  return args.includes("--ignore-not-found") ? undefined : fail(`Error from server (NotFound): "${name}" not found`);
}

function forward() {
  const server = createServer((client) => {
    const pod = connect(webPort, "127.0.0.1");
    pod.on("error", () => fail("error: lost connection to pod"));
    client.on("error", () => pod.destroy());
    client.pipe(pod).pipe(client);
  });
  server.listen(0, "127.0.0.1", () => {
    const { port } = server.address();
    record({ port, pid: process.pid });
    process.stdout.write(`Forwarding from 127.0.0.1:${port} -> 8080\n`);
  });
}

function exec() {
  const command = args.slice(args.indexOf("--") + 3).map((arg) => (arg === "/var/lib/archive-node" ? dataDir : arg));
  const stdio = [args.includes("--stdin") ? "inherit" : "ignore", "inherit", "inherit"];
  process.exitCode = spawnSync(process.execPath, [program, ...command], { stdio, cwd: "/" }).status;
  if (process.exitCode !== 0) process.stderr.write(`command terminated with exit code ${process.exitCode}\n`);
}

if (verb !== "port-forward") record({});
if (forbidden.includes(verb) || forbidden.includes(kind)) fail(`Error from server (Forbidden): ${verb} is forbidden`);
if (verb === "get") process.stdout.write(JSON.stringify(get()) ?? "");
if (verb === "auth") process.stdout.write(forbidden.includes("exec") ? "no\n" : "yes\n");
if (verb === "port-forward") forward();
if (verb === "exec") exec();
