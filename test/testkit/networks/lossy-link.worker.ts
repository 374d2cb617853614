/** Copies files between two real nodes over a link with the given packet loss, and prints the results as JSON. */
import { randomBytes } from "node:crypto";
import { federationUrl } from "../../../node/src/contract/identity/federation-url.ts";
import { FAULTS } from "../../../node/src/federation/sync/pieces/verdict.ts";
import { sampleFile, sha256Of } from "../clients/uploads.ts";
import { startSyncProcess, stopNodes, untilCopied, upload } from "../federation/sync-nodes.ts";
import { freePort } from "../free-port.ts";
import { FAR_ADDRESS, lossyLink } from "./lossy-link.ts";

/** The larger one takes dozens of round trips and is not batched. */
const FILES = [
  ...["one", "two", "three"].map((name) => sampleFile({ name, pages: 1 })),
  sampleFile({ name: "large", pages: 1, padding: randomBytes(96 * 1024) }),
];

/** With 30% packet loss it can take more than two minutes. */
const ENOUGH_MS = 280_000;

const { packets } = await lossyLink({ delayMs: 100, loss: Number(process.argv[2]) });
const port = await freePort();
const a = await startSyncProcess(["--listen", `0.0.0.0:${port}`]);
const b = await startSyncProcess();
await a.ask("peer-add", { endpoint: federationUrl(b.node.url) ?? "", nodeId: b.node.nodeId });
await b.ask("peer-add", { endpoint: federationUrl(`https://${FAR_ADDRESS}:${port}`) ?? "", nodeId: a.node.nodeId });
for (const [at, file] of FILES.entries()) await upload(a, file, `${at}.warc.gz`);
await b.ask("policy-add", { name: "copies", intervalSeconds: 1 });
await untilCopied(b, FILES.length, ENOUGH_MS);
const stored = await Promise.all(FILES.map(({ sha256 }) => b.storedFile(sha256)));
const whole = stored.filter((bytes, at) => sha256Of(bytes) === FILES[at]?.sha256).length;
const blamed = await Promise.all(
  FAULTS.map((fault) => b.metric(`archivestream_sync_peer_faults_total{fault="${fault}"}`)),
);
await stopNodes();
const outcome = { files: FILES.length, whole, blamed: blamed.reduce((sum, count) => sum + count, 0), ...packets() };
process.stdout.write(`${JSON.stringify(outcome)}\n`);
process.exit(0);
