/** The viewer of pdf.js, which reads a document in a worker, with range requests. */
import { existsSync } from "node:fs";
import { cp } from "node:fs/promises";
import { join } from "node:path";
import { pythonEnv } from "../../../interop/python-env.ts";
import { CHAPTERS, INTRODUCTION, OPTICS, SEARCH_TERM, TITLE, TOWERS } from "./handbook.ts";
import { cachedFolder, debianPackages, run, writeFiles } from "./packages.ts";
import { see, typeSearch, until } from "./reader.ts";
import { staticSite } from "./static-site.ts";

const HOST = "library.pdfjs.example";
/** The package in npm has the library only. These lack the icons of the toolbar. */
const PACKAGES = ["libjs-pdf", "pdf.js-common"];
const PINS = ["reportlab==5.1.0", "pillow==13.0.0"];
const FILES = {
  "pages.json": JSON.stringify([{ title: TITLE, lead: INTRODUCTION, details: "" }, ...CHAPTERS]),
  // The noise makes the file large enough for range requests.
  "write.py": `import json, random, sys
from PIL import Image
from reportlab.pdfgen.canvas import Canvas
random.seed(1)
pdf = Canvas(sys.argv[1], invariant=True)
for page in json.load(open("pages.json")):
    for line, (key, size) in enumerate([("title", 24), ("lead", 14), ("details", 9)]):
        pdf.setFont("Helvetica", size)
        pdf.drawString(60, 780 - 30 * line, page[key])
    pdf.drawInlineImage(Image.frombytes("L", (400, 400), random.randbytes(160000)), 60, 100, 200, 200)
    pdf.showPage()
pdf.save()
`,
};

export const pdfViewer = staticSite({
  name: "pdf-viewer",
  startUrl: `https://${HOST}/web/viewer.html?file=/handbook.pdf`,
  hosts: [HOST],
  pageLimit: 5,
  mainText: INTRODUCTION,
  install: () =>
    cachedFolder("pdf-viewer", [PACKAGES, PINS, FILES], async (folder) => {
      await writeFiles(folder, FILES);
      const viewer = join(await debianPackages(PACKAGES), "usr/share/javascript/pdf");
      // The package has a broken link.
      await cp(viewer, join(folder, HOST), { recursive: true, dereference: true, filter: (path) => existsSync(path) });
      await run(folder, [(await pythonEnv(PINS)).python, "write.py", `${HOST}/handbook.pdf`]);
    }),
  actions: [
    {
      name: "next page",
      run: async (frame) => {
        await see(frame, INTRODUCTION);
        await frame.locator("#next").click();
        await see(frame, TOWERS.lead);
        await until(frame, "page 2", `document.querySelector("#pageNumber").value === "2"`);
      },
    },
    {
      name: "search",
      run: async (frame) => {
        await see(frame, INTRODUCTION);
        await frame.locator("#viewFind").click();
        await typeSearch(frame.locator("#findInput"));
        await see(frame.locator(".highlight.selected"), SEARCH_TERM);
        await see(frame, OPTICS.lead);
      },
    },
  ],
});
