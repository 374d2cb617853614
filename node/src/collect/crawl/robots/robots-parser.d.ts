/** The package's own types describe an ES module, but it is a CommonJS one. */
declare module "robots-parser" {
  interface Robots {
    /** `undefined` for a URL of another site. */
    isAllowed(url: string, robot: string): boolean | undefined;
    /** Seconds. */
    getCrawlDelay(robot: string): number | undefined;
  }
  function robotsParser(url: string, text: string): Robots;
  export = robotsParser;
}
