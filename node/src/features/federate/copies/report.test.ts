import { createHash, generateKeyPairSync } from "node:crypto";
import { buffer } from "node:stream/consumers";
import { expect, test } from "vitest";
import { SAMPLE_COPY_MAP, sampleFileCopies } from "../../../../../test/testkit/components/sample-copy-map.ts";
import { signDelegation } from "../../../contract/identity/delegation.ts";
import { checkReport, type ReportFormat } from "../../../protocol/report-signature.ts";
import { signedReport } from "./report.ts";
import type { CopyService } from "./service.ts";

const CREATED = "2030-01-10T00:00:00.000Z";
const service = generateKeyPairSync("ed25519");
const period = { notBefore: Date.parse("2030-01-01"), notAfter: Date.parse("2030-02-01") };
const delegation = signDelegation(generateKeyPairSync("ed25519").privateKey, service.publicKey, period);
const nodeId = delegation.delegation.node_id;
const FILES = ['=cmd|"/c calc"!A1', "<script>alert(1)</script>", "last.warc"].map((name, at) =>
  sampleFileCopies(at, name),
);

/** One file on each page. */
const copies: Pick<CopyService, "files" | "issuer" | "incidents"> = {
  incidents: async function* () {
    for (const { hash, filename = "" } of FILES) yield { at: CREATED, event: "repaired", hash, filename, others: 0 };
  },
  issuer: () => ({ nodeId, serviceKey: service.privateKey, delegation, version: "1.0.0" }),
  files: async (_collection, { after = "0", onlyAtRisk }) => {
    const at = Number(after);
    if (onlyAtRisk) return { files: FILES };
    return { files: FILES.slice(at, at + 1), next: at + 1 < FILES.length ? String(at + 1) : undefined };
  },
};

async function reportOf(format: ReportFormat, created = CREATED, map = SAMPLE_COPY_MAP): Promise<string> {
  const request = { map, format, created, language: "en", csvStart: "\ufeff" } as const;
  return (await buffer(signedReport(copies, request, new AbortController().signal))).toString();
}

function check(report: string) {
  const start = report.slice(0, -1).lastIndexOf("\n") + 1;
  return checkReport(report.slice(start), createHash("sha256").update(report.slice(0, start)).digest("hex"));
}

test.each(["html", "csv"] as const)("a report as %s is valid only as it was signed", async (format) => {
  const report = await reportOf(format);
  expect(check(report)).toMatchObject({ nodeId, collection: "news", created: CREATED });
  expect(report).toContain("not a trusted timestamp");
  const token = /eyJ[\w-]+/.exec(report.slice(report.slice(0, -1).lastIndexOf("\n")))?.[0] ?? "";
  const redated = Buffer.from(Buffer.from(token, "base64url").toString().replace("01-10", "01-11")).toString(
    "base64url",
  );
  const changed = [
    report.replace("204 of", "104 of"),
    report.replace(token, redated),
    report.replace(/\r?\n$/, (end) => `All is well${end}`),
    `${report}All is well\n`,
    report.slice(0, -100),
    await reportOf(format, "2030-03-01T00:00:00.000Z"),
  ];
  for (const text of changed) expect(check(text)).toHaveProperty("refused");
});

test("CSV has every file with each holder's copy, lines of equal length, and no formulas", async () => {
  const lines = (await reportOf("csv")).trimEnd().split("\r\n");
  expect(new Set(lines.map((line) => line.split('","').length))).toEqual(new Set([15]));
  expect(lines.filter((line) => line.startsWith('"file"'))).toHaveLength(FILES.length);
  expect(lines[1]).toBe(
    `"file","'=cmd|""/c calc""!A1","${FILES[0]?.hash}","850000000","1","yes","",` +
      '"verified","2029-12-20T00:00:00Z","damaged","","","","claimed",""',
  );
});

test("HTML loads nothing, and names stay text", async () => {
  const report = await reportOf("html");
  expect(report).toContain("&lt;script&gt;");
  expect(report).not.toMatch(/<script|\s(?:src|href)=|url\(/);
});

test("there is no report while the copies are not counted", async () => {
  const map = { ...SAMPLE_COPY_MAP, summary: { collection: "news", state: "Unknown", isMirror: false } } as const;
  await expect(reportOf("csv", CREATED, map)).rejects.toThrow("not been counted");
});
