/** The requests of peers that read replicas can answer, and who answered them. */
import { FEDERATION_PATH } from "../../../node/src/contract/identity/federation-url.ts";
import type { NodeResponse } from "../clients/node-client.ts";
import type { NodeArchive } from "../clients/uploads.ts";
import type { TestNode } from "../nodes/test-node.ts";

interface Wanted {
  readonly query: string;
  readonly url: string;
}

/** With a token, these routes show what a peer sees for the public. */
export const PEER_READS = {
  search: (api, { query }) =>
    api.send("POST", `${FEDERATION_PATH}/search`, {
      query,
      features: true,
      stats: true,
      languages: [],
      timeout_ms: 10_000,
    }),
  list: (api, { url }) => api.get(`${FEDERATION_PATH}/captures?url=${encodeURIComponent(url)}`),
  lookup: (api, { url }) =>
    api.get(`${FEDERATION_PATH}/read/captures?url=${encodeURIComponent(url)}&near=2026&content=1000000`),
  index: (api, _wanted) =>
    api.send("POST", `${FEDERATION_PATH}/read/index`, { collection: "default", key_from: "", key_to: "~", limit: 500 }),
} satisfies Record<string, (api: NodeArchive, wanted: Wanted) => Promise<NodeResponse>>;

export type PeerReadKind = keyof typeof PEER_READS;
export const PEER_READ_KINDS = Object.keys(PEER_READS) as readonly PeerReadKind[];

export function answeredBy(member: TestNode, kind: PeerReadKind): Promise<number> {
  return counter(member, `archivestream_peer_reads_total{kind="${kind}"}`);
}

export function fallbacksOf(primary: TestNode, reason: string): Promise<number> {
  return counter(primary, `archivestream_peer_read_fallbacks_total{reason="${reason}"}`);
}

async function counter({ metricsUrl }: TestNode, series: string): Promise<number> {
  const lines = (await (await fetch(`${metricsUrl}/metrics`)).text()).split("\n");
  return Number(lines.find((line) => line.startsWith(`${series} `))?.slice(series.length) ?? 0);
}
