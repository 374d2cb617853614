/** Next.js with the App Router: server components, prefetched navigation, and a component that loads on first use. */
import { CHAPTERS, INTRODUCTION, SIGNALS, TITLE, TOWERS } from "./handbook.ts";
import { cachedFolder, linkModules, npmPackages, run, writeFiles } from "./packages.ts";
import { clickUntilSeen, link, openChapter, see } from "./reader.ts";
import { serveProgram } from "./servers.ts";
import type { Site } from "./site.ts";

const HOST = "www.nextjs.example";
const PINS = ["next@16.5.0", "react@19.3.1", "react-dom@19.3.1"];
const NEXT = [process.execPath, "node_modules/next/dist/bin/next"];
const ENV = { NEXT_TELEMETRY_DISABLED: "1" };
const FILES = {
  "package.json": "{}",
  "app/chapters.json": JSON.stringify(CHAPTERS),
  "app/layout.js": `import Link from "next/link";
import chapters from "./chapters.json";
export const metadata = { title: "${TITLE}" };
export default function Layout({ children }) {
  const links = chapters.map(({ slug, title }) => <li key={slug}><Link href={"/chapters/" + slug}>{title}</Link></li>);
  return <html lang="en"><body><nav><ul>{links}</ul></nav><main>{children}</main></body></html>;
}`,
  "app/page.js": `import Tides from "./tides";
export default function Home() { return <><h1>${TITLE}</h1><p>${INTRODUCTION}</p><Tides /></>; }`,
  "app/tides.js": `"use client";
import dynamic from "next/dynamic";
import { useState } from "react";
const Table = dynamic(() => import("./tide-table"));
export default function Tides() {
  const [open, setOpen] = useState(false);
  return <><button aria-expanded={open} onClick={() => setOpen(true)}>Show the tides</button>{open && <Table />}</>;
}`,
  "app/tide-table.js": `import { useEffect, useState } from "react";
export default function Table() {
  const [tide, setTide] = useState();
  useEffect(() => { fetch("/api/tides").then((response) => response.json()).then(setTide); }, []);
  return <p>{tide ? "High water at " + tide.high : "Loading"}</p>;
}`,
  "app/api/tides/route.js": `export const GET = () => Response.json({ high: "06:42" });`,
  "app/chapters/[slug]/page.js": `import { notFound } from "next/navigation";
import chapters from "../../chapters.json";
export const generateStaticParams = () => chapters.map(({ slug }) => ({ slug }));
export default async function Chapter({ params }) {
  const { slug } = await params;
  const { title, lead, details } = chapters.find((chapter) => chapter.slug === slug) ?? notFound();
  return <><h1>{title}</h1><p>{lead}</p><p>{details}</p></>;
}`,
};

export const next: Site = {
  name: "next",
  startUrl: `https://${HOST}/`,
  hosts: [HOST],
  pageLimit: 8,
  mainText: INTRODUCTION,
  install: () =>
    cachedFolder("next", [PINS, FILES], async (folder) => {
      await writeFiles(folder, FILES);
      await linkModules(await npmPackages(PINS), folder);
      await run(folder, [...NEXT, "build"], ENV);
    }),
  serve: (folder) =>
    serveProgram(folder, HOST, (port) => ({
      command: [...NEXT, "start", "--hostname", "127.0.0.1", "--port", String(port)],
      env: ENV,
    })),
  actions: [
    openChapter(TOWERS),
    {
      name: "follow two links",
      run: async (frame) => {
        await openChapter(TOWERS).run(frame);
        await link(frame, SIGNALS.title).click();
        await see(frame, SIGNALS.lead);
      },
    },
    {
      name: "open a panel",
      run: (frame) => clickUntilSeen(frame, "Show the tides", frame.getByText("High water at 06:42")),
    },
  ],
};
