/** The names by which peers are shown and found. An announced name is hostile text. */
import { expect, test } from "vitest";
import { cleanName } from "../../contract/identity/peer-name.ts";
import { defaultOwnName } from "./display-name.ts";
import { findPeer } from "./find-peer.ts";
import { PeerNames, type PeerNamesParts } from "./peer-names.ts";

const SELF = "0f".repeat(32);
const A = "aa".repeat(32);
const B = "bb".repeat(32);

interface Peer {
  readonly local?: string;
  readonly announced?: unknown;
  readonly endpoint?: string;
  readonly isDiscovered?: boolean;
}

function namesOf(peers: Readonly<Record<string, Peer>>): PeerNames {
  const entries = Object.entries(peers)
    .filter(([, { isDiscovered }]) => isDiscovered !== true)
    .map(([nodeID, { endpoint }]) => ({ nodeID, endpoints: endpoint === undefined ? [] : [endpoint] }));
  const documents = { trust: undefined, federation: { peers: entries } };
  const get = (id: string) => peers[id] && { signed: { record: { name: peers[id].announced } } };
  return new PeerNames({
    settings: {
      current: () => documents,
      peers: entries.map((value) => ({ key: value.nodeID, value, owner: "user" })),
      nameOf: (id: string) => peers[id]?.local,
      ownName: { value: undefined },
      namesVersion: 0,
    },
    table: { get, version: 0 },
    successions: { current: (id: string) => id, writtenAs: (id: string) => id },
    nodeId: () => SELF,
    defaultName: "Town archive",
  } as unknown as PeerNamesParts);
}

test.each<[string, Peer, string]>([
  ["a local name wins", { local: "Annex", announced: "Library" }, "Annex"],
  ["else the announced name", { announced: "Library", endpoint: "https://a.example" }, "Library"],
  ["else the host", { announced: { not: "text" }, endpoint: "https://a.example:8443/x" }, "a.example:8443"],
  ["else a short node id", { announced: "\u200b" }, "aaaaaaaaaaaa…"],
  ["anyone can create a discovered peer", { announced: "Library", isDiscovered: true }, "Library (aaaaaaaa)"],
  ["the name of this archive", { announced: "town-archive" }, "town-archive (aaaaaaaa)"],
  ["what pages call this archive", { announced: "This archive" }, "This archive (aaaaaaaa)"],
  ["the suffix of another peer", { announced: "Library (bbbbbbbb)" }, "Library (bbbbbbbb) (aaaaaaaa)"],
])("%s", (_case, peer, expected) => {
  expect(namesOf({ [A]: peer }).of(A)).toBe(expected);
});

test.each(["City Library", "city  library.", "Сity Librаry", "City L1brary", "Cíty Li\u200bbrary"])(
  "a peer that announces %j cannot pass as the City Library",
  (announced) => {
    const named = namesOf({ [A]: { local: "City Library" }, [B]: { announced } });
    expect(named.of(A)).toBe("City Library");
    expect(named.of(B)).toMatch(/ \(bbbbbbbb\)$/);
    const both = namesOf({ [A]: { announced: "City Library" }, [B]: { announced } });
    expect([both.of(A), both.of(B)].map((name) => name.slice(-10))).toEqual(["(aaaaaaaa)", "(bbbbbbbb)"]);
  },
);

test("readers do not see internal addresses", () => {
  const names = namesOf({ [A]: { endpoint: "https://10.0.0.7:8443" }, [B]: { endpoint: "https://b.example:8443" } });
  expect([names.forReaders(A), names.forReaders(B)]).toEqual(["aaaaaaaaaaaa…", "b.example"]);
});

test("in a text, only the ids of known peers get a name", () => {
  expect(namesOf({ [A]: { local: "Annex" } }).inText(`${A} sent ${B}`)).toBe(`“Annex” ${A} sent ${B}`);
});

test.each([
  ["a\r\nb\u001b[31m", "a b[31m"],
  ["\u202eyrarbiL", "yrarbiL"],
  ["x".repeat(5_000), "x".repeat(64)],
  ["- ! -", undefined],
  [7, undefined],
])("announced text becomes one short visible line: %#", (announced, expected) => {
  expect(cleanName(announced)).toBe(expected);
});

test("without a chosen name, an archive announces its public host, and never its machine", () => {
  const publicUrl = "https://archive.example.org/web";
  expect(defaultOwnName({ configured: "vm7", machine: "vm7", publicUrl })).toBe("archive.example.org");
  expect(defaultOwnName({ configured: "library", machine: "library-0", publicUrl })).toBe("library");
  for (const internal of [undefined, "https://vm7:8443", "https://10.0.0.7", "https://[fd00::7]", "https://vm7.lan"]) {
    expect(defaultOwnName({ configured: "vm7", machine: "vm7", publicUrl: internal })).toBeUndefined();
  }
});

test("commands find a peer by name, address or the start of its id, and an announced name never takes precedence", () => {
  const endpoint = "https://a.example/api/v1/federation";
  const annex = { node_id: A, name: "Annex", display_name: "Annex", endpoint, origin: "authored" } as const;
  const other = { node_id: B, display_name: "aaaaaaaa", endpoint: null, origin: "authored" } as const;
  const rows = [annex, other];
  expect(findPeer("a.example", [{ ...other, endpoint, origin: "discovered" }])).toBeUndefined();
  expect(() => findPeer("a.example", [annex, { ...other, display_name: "a.example" }])).toThrow("matches 2 peers");
  for (const typed of ["annex", "aaaaaaaa", "a.example", A]) expect(findPeer(typed, rows)).toBe(A);
  expect(findPeer("nobody", rows)).toBeUndefined();
  const twins = rows.map((row) => ({ ...row, name: "Annex" }));
  expect(() => findPeer("Annex", twins)).toThrow("matches 2 peers");
});
