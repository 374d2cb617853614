/** Renders a sample site as it was at one of its dates. No dependencies. */
import { readFileSync } from "node:fs";
import { DATES } from "./sites.mjs";

/** @typedef {import("./sites.mjs").Site} Site */
/** @typedef {{type: string, body: Buffer}} Content */

/** A class of site.css for each date. */
const DESIGNS = ["classic", "light", "bold"];

/** @param {Site} site */
const nameOf = (site) => site.host.split(".")[0];

/** @param {string} date */
export const yearOf = (date) => date.slice(0, 4);

/**
 * The screenshot of a front page, which `test/docs/screenshots/take-thumbnails.mjs` writes.
 *
 * @param {Site} site
 * @param {string} date
 */
export const thumbnailFile = (site, date) => new URL(`thumbnails/${nameOf(site)}-${yearOf(date)}.jpg`, import.meta.url);

/**
 * @param {Site} site
 * @param {string} date
 * @param {{title: string, headline: string, lead: string, rest: string}} parts HTML
 * @returns {Content}
 */
function page(site, date, { title, headline, lead, rest }) {
  const html = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<link rel="stylesheet" href="/site.css">
<link rel="icon" href="/picture.svg">
</head>
<body class="${DESIGNS[DATES.indexOf(date)]}" style="--color: ${site.color}">
<header><strong>${site.title}</strong> <a href="/">Home</a> <a href="/about">About us</a></header>
<main>
<section class="lead columns"><div><h1>${headline}</h1><p>${lead}</p></div><img src="/picture.svg" alt=""></section>
<section class="columns">${rest}</section>
</main>
<footer>${site.title}, ${yearOf(date)}. This is a fictitious sample site.</footer>
</body>
</html>
`;
  return { type: "text/html; charset=utf-8", body: Buffer.from(html) };
}

/**
 * @param {Site} site
 * @param {string} date one of `DATES`
 * @returns {Map<string, Content>} by path
 */
export function siteFiles(site, date) {
  const articles = site.news
    .slice(0, DATES.indexOf(date) + 1)
    .map(([headline, lead, text], index) => ({
      path: `/news/${yearOf(DATES[index])}`,
      title: headline,
      headline,
      lead,
      rest: `<p>${text}</p>`,
    }))
    .reverse();
  const teasers = articles.map(
    ({ path, headline, rest }) => `<div><h2><a href="${path}">${headline}</a></h2>${rest}</div>`,
  );
  const pages = [
    { ...articles[0], path: "/", title: site.title, rest: teasers.join("\n") },
    {
      path: "/about",
      title: `About ${site.title}`,
      headline: "About us",
      lead: site.description,
      rest: `<p>${site.about}</p>`,
    },
    ...articles,
  ];
  const file = (type, path) => ({ type, body: readFileSync(new URL(path, import.meta.url)) });
  return new Map([
    ...pages.map((parts) => [parts.path, page(site, date, parts)]),
    ["/site.css", file("text/css", "site.css")],
    ["/picture.svg", file("image/svg+xml", `pictures/${nameOf(site)}.svg`)],
  ]);
}
