/** Datasette, which renders the tables of a SQLite file on the server. */
import { pythonEnv } from "../../../interop/python-env.ts";
import { INTRODUCTION, TITLE } from "./handbook.ts";
import { cachedFolder, run, writeFiles } from "./packages.ts";
import { link, see, visible } from "./reader.ts";
import { serveProgram } from "./servers.ts";
import type { Site } from "./site.ts";

const HOST = "data.datasette.example";
const PINS = ["datasette==0.65.5"];
const FILES = {
  "metadata.json": JSON.stringify({
    title: TITLE,
    databases: { coast: { tables: { lights: { description: INTRODUCTION } } } },
  }),
  "fill.py": `import sqlite3
with sqlite3.connect("coast.db") as db:
    db.execute("create table lights (id integer primary key, name text, height integer)")
    db.executemany("insert into lights values (?, ?, ?)", [(n, f"Light {n:02}", 90 - n) for n in range(1, 9)])
`,
};

export const datasette: Site = {
  name: "datasette",
  startUrl: `https://${HOST}/coast/lights`,
  hosts: [HOST],
  pageLimit: 22,
  mainText: "Light 01",
  install: () =>
    cachedFolder("datasette", [PINS, FILES], async (folder) => {
      await writeFiles(folder, FILES);
      await run(folder, [(await pythonEnv(PINS)).python, "fill.py"]);
    }),
  serve: async (folder) => {
    const { python } = await pythonEnv(PINS);
    const options = "coast.db -m metadata.json --setting default_page_size 5 --setting force_https_urls 1".split(" ");
    return serveProgram(folder, HOST, (port) => ({
      command: [python, "-m", "datasette", ...options, "--port", String(port)],
    }));
  },
  actions: [
    {
      name: "next page",
      run: async (frame) => {
        await link(frame, "Next page").click();
        await see(frame, "Light 06");
      },
    },
    {
      name: "sort by a column",
      run: async (frame) => {
        await link(frame, "height").click();
        await see(frame.locator("tbody tr").first(), "Light 08");
      },
    },
    {
      name: "open the menu of a column",
      run: async (frame) => {
        await visible(frame.locator("th.col-name svg")).click();
        await see(frame, "Sort descending");
      },
    },
  ],
};
