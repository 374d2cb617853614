/**
 * Recognises, by their words, pages that have status 200 but stand in the place of content: error messages, notices of hosting
 * companies and servers, paywalls and spam. The patterns only see short texts in lower case. Pure.
 */

/** `gate`: the text is for members or subscribers. `other`: the site is closed, parked, broken or not set up. */
export type Notice = "not-found" | "gate" | "other";

const anyOf = (patterns: string): RegExp => new RegExp(patterns.trim().split(/\n\s*/).join("|"), "u");

const NOT_FOUND = anyOf(String.raw`
  ^(?:error |http |fehler |erreur )?(?:404|410)(?:$| ?[-–—:|.!]| error| not)
  ^(?:oops\W+|sorry\W+)?(?:not|nothing) found\W*(?:$|[-–—|])
  \b(?:page|url|file|document|site|content|resource|article)\b.{0,60}(?:not|n't|no longer) (?:be |been )?(?:found|exists?)\b
  \b(?:page|site|content)\b.{0,40} (?:no longer available|has been (?:removed|deleted))
  (?:not|n't|unable to) (?:seem to )?(?:find|locate) (?:.{0,20}\b(?:page|site)\b|what you)
  no such (?:page|site|app)|there isn't a .{0,20}site here
  (?:seite|datei|inhalt).{0,60}(?:nicht gefunden|existiert (?:leider )?nicht|gibt es (?:leider )?nicht|nicht finden)
  page.{0,50}(?:introuvable|non trouvée|n'existe (?:pas|plus)|pas été trouvée)
  p[aá]gina.{0,50}(?:n(?:o|ão) (?:se |foi |ha |fue )*(?:encontr|existe)|non (?:è stata )?trovata|non esiste|niet (?:worden )?gevonden|bestaat niet)
  no (?:se |hemos |pudimos |podemos |ha |pudo )+encontr\p{L}+ (?:la|esa|esta) página
  sid(?:an|en?).{0,40}(?:inte hittas|hittades inte|finns inte|ikke (?:fundet|funnet|findes))|sivua ei löy
  nie znaleziono strony|strona.{0,30}nie (?:została znaleziona|istnieje)|stránka.{0,30}(?:nenalezena|nebyla nalezena|neexistuje)
  oldal nem található|sayfa bulunamadı|σελίδα δεν βρέθηκε|страница не найдена|сторінк[ау] не знайдено|الصفحة غير موجودة
  ページ[がは]見つかりません|页面(?:不存在|未找到)|找不到(?:该)?(?:页面|网页|網頁|頁面)|페이지를 찾을 수 없`);

const GATE = anyOf(`
  (?:subscribe|log ?in|sign ?(?:in|up)|register|subscription|member).{0,40} to (?:continue reading|keep reading|read (?:on|th|more)|(?:view|see|access) th(?:is|e) (?:page|content|article))
  (?:article|content|page|story) is (?:only |available |reserved |restricted )*(?:for|to) (?:paying |paid |registered )?(?:subscribers|members)
  nur für (?:abonnenten|angemeldete)|um weiterzulesen|réservé aux abonnés|solo para suscriptores|riservato agli abbonati`);

const SITE = String.raw`\b(?:web ?site|site|blog|domain|domain name|homepage|account|store|hosting|hosting plan)`;
const OTHER = anyOf(String.raw`
  ${SITE} (?:(?:is|has|have|been|was|now|currently|temporarily|permanently|may|be) )*(?:closed|shut down|suspended|expired|disabled|deactivated|discontinued|deleted|parked|for sale|offline|unavailable|not available|moved|down for|under (?:construction|maintenance)|undergoing|in maintenance|coming soon|not (?:yet )?(?:configured|connected|published))\b
  buy this domain|domain.{0,40} for sale|future home of|bandwidth limit exceeded|resource limit is reached
  ^(?:coming soon|under construction|(?:under |down for )?maintenance(?: mode)?|we'll be back (?:soon|shortly))\W*$|unavailable for scheduled maintenance
  welcome to nginx|^it works!|apache2? .{0,20}(?:default|test) page|^iis windows|default web ?site page|web server's default page
  error establishing a database|database (?:connection )?error|(?:not|unable to|failed to) connect to (?:the )?(?:database|mysql)|sqlstate\[
  (?:fatal|parse) error ?:|critical error on this website|internal server error|^(?:503 )?service (?:temporarily )?unavailable|^(?:502 )?bad gateway|^traceback \(most
  (?:webseite|website|seite|domain|homepage).{0,30}(?:wurde (?:eingestellt|gesperrt|abgeschaltet)|zum verkauf|im aufbau|geparkt)|^wartungs(?:modus|arbeiten)\W*$|hier entsteht eine|aufbau einer datenbankverbindung
  (?:site|domaine) (?:est |a été |actuellement )*(?:fermé|suspendu|en (?:maintenance|construction)|à vendre)
  (?:sitio|sito|dominio|cuenta) (?:web |está |è |ha sido )*(?:suspendid|sospeso|cerrado|chiuso|en (?:venta|mantenimiento|construcción)|in (?:vendita|manutenzione|costruzione))`);

/** A longer sentence is about something. */
const MAX_SENTENCE_CHARS = 300;
/** Shorter texts, such as the items of a menu, are no content beside a notice. */
const MIN_SENTENCE_CHARS = 20;
/** With how many characters of other sentences a page is still only a notice. A paywall follows the beginning of the text. */
const KINDS: readonly (readonly [Notice, RegExp, number])[] = [
  ["not-found", NOT_FOUND, 200],
  ["other", OTHER, 140],
  ["gate", GATE, 600],
];

const says = (pattern: RegExp, text: string): boolean => text.length <= MAX_SENTENCE_CHARS && pattern.test(text);

/** The notice of which a page consists, if it has little else to say. */
export function noticeOf(title: string, sentences: readonly string[]): Notice | undefined {
  const found = KINDS.find(([, pattern, maxChars]) => {
    let [chars, isSaid] = [0, says(pattern, title)];
    for (const sentence of sentences) {
      if (says(pattern, sentence)) isSaid = true;
      else if (sentence.length >= MIN_SENTENCE_CHARS) chars += sentence.length;
      if (chars > maxChars) return false;
    }
    return isSaid;
  });
  return found?.[0];
}

/** The notice that a title announces. Parking pages and the default pages of servers have a lot of text below it. */
export const noticeInTitle = (title: string): Notice | undefined => noticeOf(title, []);

const SPAM = new RegExp(
  String.raw`\b(?:${`casinos?|free spins|jackpots?|slots? (?:online|gacor|machines?|games?)|online (?:slots?|poker|pharmacy)|betting|sportsbook
    (?:welcome|deposit|casino) bonus(?:es)?|no deposit|payouts?|wagering|togel|judi|gacor|maxwin|situs|bahis|spielautomaten|freispiele
    viagra|cialis|levitra|kamagra|sildenafil|tramadol|xanax|pills|(?:no|without(?: a)?) prescription|weight loss|keto
    payday|(?:instant|fast|quick|cheap) (?:loans?|cash)|no credit check|bad credit|forex|bitcoin|crypto|binary options
    replicas?|rolex|louis vuitton|cheap (?:jerseys|watches|handbags)|essay writing|buy essays?|backlinks|porn|xxx|escorts?|hookups?
    lorem|ipsum|dolor sit amet|consectetur|adipiscing|eiusmod|incididunt|nostrud|ullamco`.replace(
    /\n\s*/g,
    "|",
  )})\b|カジノ|激安|スーパーコピー|ブランドコピー|入金不要|博彩|赌场|娱乐城|казино`,
  "gu",
);

/** How many distinct terms a text has from the vocabulary of those who take over sites, or of a template that nobody has filled in. */
export const spamTermsIn = (text: string): number => new Set(text.match(SPAM)).size;
