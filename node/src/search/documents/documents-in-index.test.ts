/**
 * Documents among pages, from the indexer's thread to search results.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { deflateSync } from "node:zlib";
import { expect, test } from "vitest";
import { officeFile, pdfFile } from "../../../../test/testkit/samples/document-builder.ts";
import { openFullTextArchive } from "../../../../test/testkit/search/full-text-archive.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";

const DEADLINE_MS = 180_000;
const PDF = pdfFile({
  pages: [["The dredging of the harbour"], ["costs more every year, as the lugworms dig"]],
  title: "Report on the harbour",
});
const DOCX = await officeFile({ "word/document.xml": "<w:p><w:t>Minutes: the lugworms were thanked</w:t></w:p>" });
/** Exceeds the limits for one document. */
const ENDLESS = pdfFile({
  pages: [[]],
  packedContent: deflateSync(Buffer.from("BT /F1 12 Tf (x) Tj ET\n".repeat(12_000_000), "latin1")),
});

test(
  "documents are found by their text, and a malicious one does not block the others",
  async () => {
    await using dir = await tempDir("documents");
    await using archive = await openFullTextArchive({ dir: dir.path });
    const listed = async (name: string, mime: string, body: Uint8Array) => {
      const file = join(dir.path, name);
      await writeFile(file, body);
      return { url: `https://www.example.org/${name}`, timestamp: "20240101000000", digest: name, mime, file };
    };
    await archive.add([
      await listed("endless.pdf", "application/pdf", ENDLESS),
      await listed("report.pdf", "application/octet-stream", PDF),
      await listed("minutes.docx", "application/msword", DOCX),
      await listed("download", "text/html", PDF),
      await listed("attachment", "application/octet-stream", DOCX),
      await listed("page.html", "text/html", Buffer.from("<title>Lugworms</title><p>About lugworms")),
    ]);
    const result = await archive.ask("lugworms");
    expect(result.hits.map(({ title }) => title).toSorted()).toEqual([
      "Lugworms",
      "Report on the harbour",
      "Report on the harbour",
      "attachment",
      "minutes.docx",
    ]);
    expect(result.facets.type.map(({ value }) => value)).toContain("application/pdf");
    expect((await archive.ask("lugworms filetype:docx")).total).toBe(2);
    const [report] = (await archive.ask("dredging type:pdf")).hits;
    expect(report).toMatchObject({ title: "Report on the harbour", language: "en" });
    expect(report?.snippet).toContain("<mark>dredging</mark>");
    expect((await archive.ask("endless")).hits).toMatchObject([{ omission: expect.stringMatching(/^too-/) as string }]);
    const unread = archive.events.filter((event) => event.kind === "unread");
    expect(unread).toEqual([expect.objectContaining({ url: "https://www.example.org/endless.pdf" })]);
  },
  DEADLINE_MS,
);
