import { expect, test } from "vitest";
import { pagePartsOf } from "./page-parts.ts";

const noticeIn = (html: string) =>
  pagePartsOf({ url: "https://club.example/", contentType: "text/html; charset=utf-8", body: Buffer.from(html) })
    .notice;

test.for([
  "Oops! That page can’t be found.",
  "The requested URL was not found on this server.",
  "Diese Seite existiert leider nicht.",
  "La page demandée n’existe pas.",
  "Página no encontrada",
  "Página não encontrada",
  "Pagina non trovata",
  "Pagina niet gevonden",
  "Sidan kunde inte hittas",
  "Nie znaleziono strony",
  "Страница не найдена",
  "お探しのページは見つかりませんでした",
])("%s says that the page was not found", (text) => {
  expect(noticeIn(`<title>Club</title><p>${text}</p>`)).toBe("not-found");
});

test.for([
  "Lost cat still not found.",
  "404 Squadron Association",
  "The hall is closed for maintenance.",
  "Our new gallery is coming soon.",
  "The website will be down on Sunday.",
])("%s is no notice", (text) => {
  expect(noticeIn(`<title>Club</title><p>${text}</p>`)).toBeUndefined();
});
