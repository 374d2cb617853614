/** JupyterLite with a notebook. It has a service worker, and runs Python from a CDN in a worker. */
import { cp } from "node:fs/promises";
import { join } from "node:path";
import { pythonEnv } from "../../../interop/python-env.ts";
import { INTRODUCTION, TITLE, TOWERS } from "./handbook.ts";
import { cachedFolder, run, writeFiles } from "./packages.ts";
import { pyodideDistribution } from "./pyodide.ts";
import { see, visible } from "./reader.ts";
import { CDN_HOST, staticSite } from "./static-site.ts";

const HOST = "lab.jupyterlite.example";
const PINS = ["jupyterlite-core==0.8.6", "jupyterlite-pyodide-kernel==0.8.6", "jupyter-server==2.21.1"];
/** The version that the kernel asks for. */
const PYODIDE = "314.0.6";
/** Python takes several times longer to start than any page takes to load. */
const KERNEL_MS = 180_000;

const notebook = (text: string, code: string) =>
  JSON.stringify({
    nbformat: 4,
    nbformat_minor: 4,
    metadata: { kernelspec: { name: "python", display_name: "Python (Pyodide)", language: "python" } },
    cells: [
      { cell_type: "markdown", metadata: {}, source: text },
      { cell_type: "code", metadata: {}, source: code, outputs: [], execution_count: null },
    ],
  });
const FILES = {
  "files/handbook.ipynb": notebook(
    `# ${TITLE}\n\n${INTRODUCTION}`,
    `print("Range:", round(2.08 * 49 ** 0.5), "miles")`,
  ),
  "files/towers.ipynb": notebook(TOWERS.lead, "49 - 36"),
  "jupyter-lite.json": JSON.stringify({
    "jupyter-lite-schema-version": 0,
    "jupyter-config-data": {
      litePluginSettings: {
        "@jupyterlite/pyodide-kernel-extension:kernel": { pyodideUrl: `https://${CDN_HOST}/pyodide/pyodide.mjs` },
      },
    },
  }),
};

export const jupyterlite = staticSite({
  name: "jupyterlite",
  startUrl: `https://${HOST}/lab/index.html?path=handbook.ipynb`,
  hosts: [HOST, CDN_HOST],
  pageLimit: 5,
  mainText: INTRODUCTION,
  install: async () => {
    const pyodide = await pyodideDistribution(PYODIDE, ["micropip", "ipython", "jedi", "pyodide-http"], {
      comm: "0.2.3",
    });
    return cachedFolder("jupyterlite", [PINS, pyodide, FILES], async (folder) => {
      await writeFiles(folder, FILES);
      const { bin } = await pythonEnv(PINS);
      await run(folder, [join(bin, "jupyter-lite"), "build", "--no-sourcemaps", "--output-dir", HOST]);
      await cp(pyodide, join(folder, CDN_HOST, "pyodide"), { recursive: true });
    });
  },
  actions: [
    {
      name: "open another notebook",
      run: async (frame) => {
        await see(frame, INTRODUCTION);
        await visible(frame.locator(".jp-DirListing-item", { hasText: "towers.ipynb" })).dblclick();
        await see(frame, TOWERS.lead);
      },
    },
    {
      name: "run the notebook",
      run: async (frame) => {
        await see(frame, INTRODUCTION);
        await frame.getByRole("menuitem", { name: "Run", exact: true }).click();
        await visible(frame.getByText("Run All Cells", { exact: true })).click();
        await frame.getByText("Range: 15 miles").waitFor({ timeout: KERNEL_MS });
      },
    },
  ],
});
